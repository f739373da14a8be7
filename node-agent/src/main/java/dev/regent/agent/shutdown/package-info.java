/** What a daemon does between a signal to stop and its exit. */
@NullMarked
package dev.regent.agent.shutdown;

import org.jspecify.annotations.NullMarked;
