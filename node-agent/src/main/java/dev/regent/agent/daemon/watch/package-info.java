/** The daemon's small services that check one condition or pass on one kind of news. */
@NullMarked
package dev.regent.agent.daemon.watch;

import org.jspecify.annotations.NullMarked;
