package dev.regent.simulation.bench.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class FleetProgressTest {
  @Test
  void isReadAsItWasWritten() {
    FleetProgress progress = new FleetProgress(1, 1000, 3900, 4100, 5200, 17);
    assertThat(FleetProgress.parse(progress.line())).contains(progress);
  }

  @Test
  void anotherLineIsNoProgress() {
    assertThat(FleetProgress.parse("ready 1")).isEmpty();
    assertThat(FleetProgress.parse("12:00 WARN ready 1 moved 2 first 3 median 4 last 5 lag 6"))
        .isEmpty();
  }
}
