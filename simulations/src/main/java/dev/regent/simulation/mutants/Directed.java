package dev.regent.simulation.mutants;

/**
 * A scripted scene for mutants that random seeds do not find. It passes on the real core, and
 * throws on a core that breaks its rule, because of a violated invariant or a wrong outcome.
 *
 * <p>An implementation needs a constructor without parameters, because each mutant loads the class
 * anew.
 */
public interface Directed {
  /** Plays the scene to its end. */
  void play();
}
