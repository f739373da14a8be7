/**
 * Gives each node a host of its own: a network namespace on a bridge, and optionally a small disk
 * or an installed package. Start at {@link dev.regent.simulation.harness.hosts.Lab}.
 */
@NullMarked
package dev.regent.simulation.harness.hosts;

import org.jspecify.annotations.NullMarked;
