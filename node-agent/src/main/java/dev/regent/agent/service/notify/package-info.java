/** Tells people of problems and failovers, through webhooks and a program. */
@NullMarked
package dev.regent.agent.service.notify;

import org.jspecify.annotations.NullMarked;
