package dev.regent.simulation.systemd;

import dev.regent.simulation.bench.report.Spread;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares the switchovers of this checkout with those of release 0.3.0, against which the limits
 * are set. Each is installed as users run it: under systemd, with TLS, the VIP, the pooler and
 * backups.
 */
@Tag("installed-speed")
class InstalledSpeedTest {
  private static final int RUNS = 31;

  /**
   * The medians of the outage through the VIP, and of what the pooler adds to that of a client that
   * lists both servers.
   */
  private record Outages(Spread atVip, Spread addedByPooler) {}

  @Test
  @Timeout(value = 40, unit = TimeUnit.MINUTES)
  void aSwitchoverTakesHalfTheTimeOfRelease03(@TempDir Path directory) throws IOException {
    Path baseline = Packages.release(Packages.RELEASE_0_3, directory.resolve("source"));
    Outages before = measure(baseline, directory.resolve("baseline"));
    Outages now = measure(Packages.current(), directory.resolve("current"));

    SoftAssertions.assertSoftly(all -> {
      all.assertThat(now.atVip().median())
          .as("the outage through the VIP")
          .isLessThanOrEqualTo(before.atVip().median() / 2);
      all.assertThat(now.addedByPooler().median())
          .as("the extra pause through the pooler")
          .isLessThanOrEqualTo(before.addedByPooler().median() * 4 / 10);
    });
  }

  private static Outages measure(Path release, Path directory) throws IOException {
    FullInstallation cluster = new FullInstallation(release);
    try (cluster) {
      cluster.start(Files.createDirectory(directory));
      List<Long> atVip = new ArrayList<>();
      List<Long> added = new ArrayList<>();
      for (int run = 0; run < RUNS; run++) {
        FullInstallation.Gaps gaps = cluster.switchOver();
        atVip.add(gaps.atVip().toMillis());
        added.add(gaps.pooled().minus(gaps.direct()).toMillis());
      }
      Outages outages = new Outages(Spread.of(atVip).orElseThrow(), Spread.of(added).orElseThrow());
      System.out.printf(
          "%s: %s s through the VIP, and %s s more through the pooler%n",
          directory.getFileName(), outages.atVip().text(), outages.addedByPooler().text());
      return outages;
    }
  }
}
