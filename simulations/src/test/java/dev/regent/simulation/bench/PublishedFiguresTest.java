package dev.regent.simulation.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.simulation.bench.loaded.LoadedPage;
import dev.regent.simulation.bench.report.JsonReport;
import dev.regent.simulation.bench.speed.SpeedPage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** The benchmark pages show the figures of the stored run, and the README those of the manual. */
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
    assertGenerated(
        PAGE.resolveSibling("loaded.md"),
        JsonReport.read(PAGE.resolveSibling("loaded.json"), LoadedPage.class).markdown());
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
  void theReadmeQuotesTheApplicationsOnThePoolersAddress() throws IOException {
    String[] row =
        Files.readAllLines(PAGE.resolveSibling("features.md")).stream()
            .filter(line -> line.startsWith("| The pooler's address |"))
            .findFirst()
            .orElseThrow()
            .split(" *\\| *", -1);

    assertThat(row[2]).endsWith(", no error");
    assertThat(Files.readString(Path.of("../README.md")).replace('\n', ' '))
        .contains(row[2].replace(", no error", " s in a switchover"))
        .contains(row[3] + " s after a PostgreSQL crash")
        .contains(row[4] + " s after the loss of the primary's machine")
        .contains(row[5] + " s after the primary was cut off");
  }
}
