/** Access to Linux: files and accounts, processes, the clock, addresses and systemd. */
@NullMarked
package dev.regent.agent.linux;

import org.jspecify.annotations.NullMarked;
