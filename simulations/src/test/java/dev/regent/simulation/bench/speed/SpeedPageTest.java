package dev.regent.simulation.bench.speed;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SpeedPageTest {
  @Test
  void showsMediansRangesAndTheRatioToThePreviousRelease() {
    SpeedPage page = new SpeedPage(new TreeMap<>(), new TreeMap<>(), new TreeMap<>());
    List.of(0.9, 0.2, 0.3).forEach(time -> page.add(Figure.SWITCHOVER, Column.CURRENT, time));
    List.of(0.7, 0.5).forEach(time -> page.add(Figure.SWITCHOVER, Column.PREVIOUS, time));

    assertThat(page.markdown())
        .contains("| 0.30 (0.20–0.90) | 0.60 (0.50–0.70) | 0.50 | not measured | not measured |")
        .contains("There are 3 runs")
        .doesNotContain("{{");
  }
}
