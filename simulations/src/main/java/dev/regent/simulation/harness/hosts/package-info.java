/**
 * Gives each node a host of its own: a network namespace on a bridge, and optionally a small disk
 * or an installed package. The lab's commands start at {@link
 * dev.regent.simulation.harness.hosts.Lab}. Tests that follow an operator's steps start at {@link
 * dev.regent.simulation.harness.hosts.Launcher}.
 */
@NullMarked
package dev.regent.simulation.harness.hosts;

import org.jspecify.annotations.NullMarked;
