package dev.regent.simulation.mutants;

import java.util.List;

/** The kind of simulation that is expected to detect a mutant, which is a deliberate bug. */
public sealed interface Finder {
  /**
   * Finds the mutant with random faults: the simulation of one of these seeds must fail.
   *
   * @param first the first seed
   * @param count the maximum number of consecutive seeds; the first failure ends the search
   * @param seconds the virtual seconds of faults in each run
   * @param trouble the names of the kinds of faults; if it is empty, each seed chooses its own
   */
  record Seeds(long first, int count, int seconds, List<String> trouble) implements Finder {
    public Seeds {
      trouble = List.copyOf(trouble);
    }

    @Override
    public String toString() {
      return "seeds "
          + first
          + ".."
          + (first + count - 1)
          + " of "
          + seconds
          + " s"
          + (trouble.isEmpty() ? "" : " " + String.join(",", trouble));
    }
  }

  /**
   * Finds the mutant with a scripted simulation. {@code name} is the class that implements {@link
   * Directed}, relative to the package {@code scene}.
   */
  record Scene(String name) implements Finder {
    @Override
    public String toString() {
      return "scene " + name;
    }
  }
}
