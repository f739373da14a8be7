package dev.regent.simulation.mutants;

import java.time.Duration;
import java.util.Locale;

/**
 * The result of testing a mutant (a deliberate bug) with random simulations, one for each seed, or
 * with a scripted simulation, called a scene.
 *
 * @param seeds the number of seeds that were run, or 0 for a scene
 */
public record MutantVerdict(Mutant mutant, Outcome outcome, int seeds, Duration took) {
  /** Whether the mutant was found, survived, or could not be tested. */
  public sealed interface Outcome {
    /** A seed or a scene failed with the mutant. */
    record Found(String by, String failure) implements Outcome {}

    /** Nothing failed, which means that a check is missing. */
    record Survived() implements Outcome {}

    /** The mutant no longer applies or compiles, or its scene fails without it. */
    record Unfit(String why) implements Outcome {}
  }

  public boolean isFound() {
    return outcome instanceof Outcome.Found;
  }

  /** Formats the mutant, its rule, what found it, the number of seeds and the time as one line. */
  public String line() {
    return String.format(
        Locale.ROOT,
        "%-34s %-8s %-58s %3d seeds %5.1f s",
        mutant.id(),
        mutant.rule(),
        result(),
        seeds,
        took.toMillis() / 1000.0);
  }

  private String result() {
    return switch (outcome) {
      case Outcome.Found found -> found.by();
      case Outcome.Survived survived -> "SURVIVED " + mutant.finder();
      case Outcome.Unfit unfit -> "UNFIT " + unfit.why();
    };
  }
}
