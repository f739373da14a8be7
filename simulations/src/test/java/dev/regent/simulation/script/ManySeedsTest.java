package dev.regent.simulation.script;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs random faults with new seeds. The output names the first; {@code -Dregent.seed} sets it. */
@Tag("seeds")
class ManySeedsTest {
  @Test
  void everySeedIsSafeAndRecovers() {
    long first = Long.getLong("regent.seed", Instant.now().getEpochSecond());

    assertThat(FuzzTest.failures(first, Long.getLong("regent.seeds", 2000))).isEmpty();
  }
}
