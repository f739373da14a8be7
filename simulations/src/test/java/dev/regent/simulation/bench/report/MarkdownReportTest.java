package dev.regent.simulation.bench.report;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MarkdownReportTest {
  private final String table = MarkdownReport.of(Example.report(), "under-load");

  @Test
  void comparesMediansAndMarksWhatWasUnsafe() {
    assertThat(table)
        .contains("| fault | load | regent default sync | patroni default sync |")
        .contains(
            "| `daemon-frozen` | none | 0.50 (0.40–0.60) | 0.90, 1.8 ×, **2w 31.9**, **lost 1559**"
                + " |");
  }

  @Test
  void countsRunsMovesDisturbancesAndWhatNeverBecameRedundant() {
    assertThat(table)
        .contains(
            "| `daemon-frozen` | none | regent default sync | 2 | 0.50 (0.40–0.60) | 0.00 | 0"
                + " | 2.50 (2.00–3.00) | 1 of 2 | 1 |")
        .contains(
            "| `daemon-frozen` | none | patroni default sync | 2 | 0.90 | 31.9 | 1559"
                + " | -, never in 1 | 1 of 1 | 0 |");
  }

  @Test
  void saysWhyARunHasNoFigure() {
    assertThat(table).contains("patroni default sync, run 2: it did not start");
  }

  @Test
  void showsThePictureThatIsKeptBesideIt() {
    assertThat(table).contains("](under-load.svg)");
  }

  @Test
  void hasTheFloorBeside() {
    assertThat(table).contains("caught-up standby in: 0.31.");
  }

  @Test
  void saysHowManyRunsWereDisturbed() {
    assertThat(table).contains("**1 of 4 runs were disturbed**");
  }

  @Test
  void saysAnOutcomeInALine() {
    assertThat(MarkdownReport.line(Example.report().outcomes().getFirst()))
        .isEqualTo(
            "daemon-frozen run 1 of regent default sync: outage 0.40 s, both writable 0.00 s,"
                + " lost 0, redundant after 2.00 s, primary a to b");
  }
}
