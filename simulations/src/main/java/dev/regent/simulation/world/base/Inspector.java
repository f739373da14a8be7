package dev.regent.simulation.world.base;

/** A probe that also examines the world after every event. */
public interface Inspector extends WorldProbe {
  /** Called after an event and all its immediate effects. */
  void happened();
}
