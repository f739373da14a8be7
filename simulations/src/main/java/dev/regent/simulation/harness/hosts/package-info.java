/**
 * Gives each node a host of its own: a network namespace on a bridge, and optionally a small disk
 * or an installed package. {@link dev.regent.simulation.harness.hosts.SystemdHosts} boots hosts
 * with a real systemd. Start at {@link dev.regent.simulation.harness.hosts.Lab}.
 */
@NullMarked
package dev.regent.simulation.harness.hosts;

import org.jspecify.annotations.NullMarked;
