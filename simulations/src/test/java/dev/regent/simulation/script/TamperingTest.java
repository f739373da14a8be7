package dev.regent.simulation.script;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@DisplayName("A1 to A3: snapshots, promotions by hand and the archive cost no commit unasked")
class TamperingTest {
  @Test
  void fixedSeedsAreSafeAndRecover() {
    assertThat(FuzzTest.failures(1, 30, Trial::withTampering)).isEmpty();
  }

  /** In these seeds, the faults coincide with a promotion, a pause or a restore. */
  @Test
  void rareSeedsAreSafeAndRecover() {
    List<Integer> seeds =
        List.of(
            7_310_704, 7_311_093, 7_320_917, 7_321_619, 7_321_989, 7_330_004, 7_341_452, 7_341_509,
            7_351_588, 7_351_776, 7_360_321);
    for (long seed : seeds) {
      assertThat(FuzzTest.failures(seed, 1, Trial::withTampering)).isEmpty();
    }
  }

  @Test
  @Tag("tampering-seeds")
  void everyNewSeedIsSafeAndRecovers() {
    long first = Long.getLong("regent.seed", Instant.now().getEpochSecond());

    assertThat(FuzzTest.failures(first, Long.getLong("regent.seeds", 2000), Trial::withTampering))
        .isEmpty();
  }
}
