package dev.regent.simulation.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.simulation.bench.report.JsonReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** The benchmark page and the README show the figures of the stored run. */
class PublishedFiguresTest {
  private static final Path PAGE = Path.of("../docs/benchmarks/README.md");

  private final BenchmarkPage run;

  PublishedFiguresTest() throws IOException {
    run = JsonReport.read(PAGE.resolveSibling("results.json"), BenchmarkPage.class);
  }

  @Test
  void thePageIsGeneratedFromTheResults() throws IOException {
    if (System.getProperty("regent.docs.write") != null) {
      Files.writeString(PAGE, run.markdown());
    }
    assertThat(Files.readString(PAGE))
        .as("the page; -Dregent.docs.write generates it again")
        .isEqualTo(run.markdown());
  }

  @Test
  void theReadmeQuotesTheMedians() throws IOException {
    assertThat(Files.readString(Path.of("../README.md")).replace('\n', ' '))
        .contains(median("switchover") + " in a switchover")
        .contains(median("postmaster-killed") + " after a PostgreSQL crash")
        .contains(median("node-killed") + " after the loss of the primary's machine");
  }

  private String median(String fault) {
    long tenths =
        Math.round(run.outage("regent", new PageRow(fault, false)).orElseThrow().median() / 100.0);
    return tenths / 10 + "." + tenths % 10 + " s";
  }
}
