package dev.regent.simulation.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.simulation.bench.report.JsonReport;
import dev.regent.simulation.bench.speed.Column;
import dev.regent.simulation.bench.speed.Figure;
import dev.regent.simulation.bench.speed.SpeedPage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import org.junit.jupiter.api.Test;

/** The benchmark page and the README show the figures of the stored run. */
class PublishedFiguresTest {
  private static final Path PAGE = Path.of("../docs/benchmarks/README.md");

  private final BenchmarkPage run;
  private final SpeedPage speed;

  PublishedFiguresTest() throws IOException {
    run = JsonReport.read(PAGE.resolveSibling("results.json"), BenchmarkPage.class);
    speed = JsonReport.read(PAGE.resolveSibling("speed.json"), SpeedPage.class);
  }

  @Test
  void thePagesAreGeneratedFromTheResults() throws IOException {
    assertGenerated(PAGE, run.markdown());
    assertGenerated(PAGE.resolveSibling("speed.md"), speed.markdown());
  }

  private static void assertGenerated(Path page, String text) throws IOException {
    if (System.getProperty("regent.docs.write") != null) {
      Files.writeString(page, text);
    }
    assertThat(Files.readString(page))
        .as("the page; -Dregent.docs.write generates it again")
        .isEqualTo(text);
  }

  @Test
  void theReadmeQuotesTheMedians() throws IOException {
    assertThat(Files.readString(Path.of("../README.md")).replace('\n', ' '))
        .contains(median(Figure.SWITCHOVER) + " in a switchover")
        .contains(median(Figure.CRASH) + " after a PostgreSQL crash")
        .contains(median("node-killed") + " after the loss of the primary's machine");
  }

  private String median(Figure figure) {
    return String.format(Locale.ROOT, "%.1f s", speed.median(figure, Column.CURRENT).orElseThrow());
  }

  private String median(String fault) {
    long tenths =
        Math.round(run.outage("regent", new PageRow(fault, false)).orElseThrow().median() / 100.0);
    return tenths / 10 + "." + tenths % 10 + " s";
  }
}
