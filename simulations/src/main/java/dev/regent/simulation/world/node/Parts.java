package dev.regent.simulation.world.node;

import dev.regent.simulation.world.base.Life;
import dev.regent.simulation.world.base.NodeClock;
import dev.regent.simulation.world.base.Sim;

/** The objects that the actors of one simulated process share. */
public record Parts(Sim sim, NodeClock clock, Disk disk, Life life, SimKeeper keeper) {}
