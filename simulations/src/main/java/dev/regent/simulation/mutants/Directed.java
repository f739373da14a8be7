package dev.regent.simulation.mutants;

/**
 * A scripted scene that detects a mutant which random seeds do not find. It passes on the real
 * code. With the mutant, it throws because an invariant is violated or the outcome is wrong.
 *
 * <p>An implementation needs a constructor without parameters, because each mutant loads the class
 * anew.
 */
public interface Directed {
  /** Plays the scene to its end. */
  void play();
}
