package dev.regent.simulation.bench.loaded;

import static dev.regent.simulation.bench.contender.Product.PATRONI;
import static dev.regent.simulation.bench.contender.Product.REGENT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.simulation.bench.contender.Product;
import dev.regent.simulation.bench.report.JsonReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LoadedPageTest {
  private static final LoadedPage PAGE =
      new LoadedPage(
          new TreeMap<>(),
          new TreeMap<>(),
          new LoadedPlan(300, 60, 3, List.of(LoadedFault.MACHINE_LOST)),
          List.of(
              lost(REGENT, 90_000, Rejoining.COPIED),
              lost(REGENT, 20_000, Rejoining.REWOUND),
              lost(REGENT, 30_000, Rejoining.REWOUND),
              lost(PATRONI, 120_000, Rejoining.REWOUND)));

  private static LoadedRound lost(Product system, long redundantMs, Rejoining way) {
    var figures = new LoadedRound.Figures(4000, redundantMs, redundantMs - 5000, way, 900, 700, 1);
    return new LoadedRound(system, LoadedFault.MACHINE_LOST, 1, Optional.of(figures), List.of());
  }

  @Test
  void showsMediansRangesAndTheRatioToPatroni() {
    assertThat(PAGE.markdown())
        .contains(
            "| From the fault until redundant, in seconds | 30.0 (20.0–90.0) | 120.0 | 0.25 |")
        .contains("| Transactions per second after the fault | 700 | 700 | 1.00 |")
        .contains("| Runs with a rewind | 2 of 3 | 1 of 1 | |")
        .contains("| Client outage, in seconds | not measured | not measured |  |")
        .contains("Every run ended in a redundant cluster.")
        .doesNotContain("{{");
  }

  @Test
  void namesARunThatFailed() {
    var failed =
        new LoadedRound(PATRONI, LoadedFault.MACHINE_LOST, 2, Optional.empty(), List.of("stuck"));

    assertThat(PAGE.with(List.of(failed)).markdown())
        .contains("- patroni machine-lost 2: not measured; FAILED: stuck")
        .doesNotContain("Every run ended");
  }

  @Test
  void savedResultsCanBeReadAgain(@TempDir Path directory) throws IOException {
    Path file = Files.writeString(directory.resolve("loaded.json"), JsonReport.of(PAGE));

    assertThat(JsonReport.read(file, LoadedPage.class)).isEqualTo(PAGE);
  }

  @Test
  void onlyANewBackupLabelShowsARewindOrACopy() {
    String rewound = "BACKUP METHOD: pg_rewind\nSTART TIME: 1\n";

    assertThat(Rejoining.of(rewound, rewound)).isEqualTo(Rejoining.FOLLOWED);
    assertThat(Rejoining.of("", rewound)).isEqualTo(Rejoining.REWOUND);
    assertThat(Rejoining.of(rewound, "BACKUP METHOD: streamed\n")).isEqualTo(Rejoining.COPIED);
  }
}
