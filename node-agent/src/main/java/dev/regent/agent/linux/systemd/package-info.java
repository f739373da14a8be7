/** What the daemon does differently as a service of systemd. */
@NullMarked
package dev.regent.agent.linux.systemd;

import org.jspecify.annotations.NullMarked;
