package dev.regent.simulation.search.state;

import java.util.Optional;
import java.util.function.Supplier;

/**
 * A state space: the initial state, the steps that can follow a state, and the invariants.
 *
 * <p>A state is a row of non-negative numbers, and equal states have equal rows. Most numbers refer
 * to values in an {@link Interner}. States are compared in full, so a hash collision cannot merge
 * two of them.
 */
public interface Space {
  int[] start();

  /** Passes every possible next step to the sink, always in the same order. */
  void expand(int[] state, Sink sink);

  /** Returns the invariant that this state violates, if any. */
  Optional<String> violation(int[] state);

  /** Receives the steps that can follow a state. */
  interface Sink {
    /** Receives a step, whose description is only computed on demand. */
    void reached(int[] next, Supplier<String> how);

    /** Receives a step in which Regent's own decision code detected a violated invariant. */
    void broken(Supplier<String> how, String what);
  }
}
