package dev.regent.simulation.mutants;

/**
 * A scene: a scripted simulation that detects a mutant (a deliberate bug) which simulations with
 * random faults do not find. It passes on the real code. With the mutant, it throws because an
 * invariant is violated or the outcome is wrong.
 *
 * <p>An implementation needs a constructor without parameters, because its class is reloaded for
 * each mutant and instantiated by reflection.
 */
public interface Directed {
  /** Plays the scene to its end. */
  void play();
}
