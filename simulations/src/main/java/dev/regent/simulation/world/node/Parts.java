package dev.regent.simulation.world.node;

import dev.regent.simulation.world.base.Life;
import dev.regent.simulation.world.base.NodeClock;
import dev.regent.simulation.world.base.Sim;

/**
 * The objects that the voter, the agent or the guard needs from its simulated process and machine.
 */
public record Parts(Sim sim, NodeClock clock, Disk disk, Life life, SimKeeper keeper) {}
