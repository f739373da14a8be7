/**
 * One simulated machine, which hosts the real decision code of the voter, the agent and the guard.
 */
@NullMarked
package dev.regent.simulation.world.node;

import org.jspecify.annotations.NullMarked;
