/** Asks a server directly while its daemon is silent. */
@NullMarked
package dev.regent.agent.service.pooler.probe;

import org.jspecify.annotations.NullMarked;
