package dev.regent.simulation.world.base;

/** A listener to the simulated world that also examines the world's state after every event. */
public interface Inspector extends WorldProbe {
  /** Called after an event and all its immediate effects. */
  void happened();
}
