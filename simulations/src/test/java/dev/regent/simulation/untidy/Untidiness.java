package dev.regent.simulation.untidy;

import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a seed chooses for a cluster. {@code -Dregent.untidy} and {@code -Dregent.own-archive}
 * override it.
 *
 * @param hasWorkload whether the {@link UntidyWorkload} runs
 * @param hasOwnArchive whether the cluster has an {@link OwnArchive}
 */
public record Untidiness(boolean hasWorkload, boolean hasOwnArchive) {
  public static Untidiness chosenBy(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    return new Untidiness(random.nextBoolean(), random.nextBoolean()).overridden();
  }

  /** Applies the properties. */
  public Untidiness overridden() {
    return new Untidiness(
        forced("regent.untidy").orElse(hasWorkload),
        forced("regent.own-archive").orElse(hasOwnArchive));
  }

  private static Optional<Boolean> forced(String key) {
    return Optional.ofNullable(System.getProperty(key)).map(Boolean::valueOf);
  }

  /** Returns the arguments that repeat this choice, with those of {@link #givenArguments}. */
  public String arguments() {
    return "-Dregent.untidy=%s -Dregent.own-archive=%s%s"
        .formatted(hasWorkload, hasOwnArchive, givenArguments());
  }

  /** Returns this run's arguments that no seed chooses, each after a space. */
  public static String givenArguments() {
    return Stream.of("regent.postgresql", Work.WITHOUT)
        .filter(System.getProperties()::containsKey)
        .map(key -> " -D%s=%s".formatted(key, System.getProperty(key)))
        .collect(Collectors.joining());
  }
}
