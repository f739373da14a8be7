package dev.regent.simulation.script;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.simulation.world.base.Nanos;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Runs random faults. Every seed that has ever failed is kept in {@link RegressionTest}. */
class FuzzTest {
  private static final long TROUBLE = 60 * Nanos.SECOND;

  @Test
  void everySeedIsSafeAndRecovers() {
    assertThat(failures(Long.getLong("regent.seed", 1), Long.getLong("regent.seeds", 300)))
        .isEmpty();
  }

  static List<String> failures(long first, long seeds) {
    return failures(first, seeds, Trial::ofSeed);
  }

  static List<String> failures(
      long first, long seeds, BiFunction<Long, Long, Trial.Outcome> trial) {
    System.out.printf("fuzz: %d seeds from %d%n", seeds, first);
    return LongStream.range(first, first + seeds)
        .parallel()
        .mapToObj(seed -> trial.apply(seed, TROUBLE).failure())
        .flatMap(Optional::stream)
        .toList();
  }
}
