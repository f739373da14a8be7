/** The pure rules that decide when a notification goes out. */
@NullMarked
package dev.regent.agent.service.notify.core;

import org.jspecify.annotations.NullMarked;
