package dev.regent.simulation.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.regent.simulation.demo.ArchivedClasses;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.Shell;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;

/** The restore test on a real cluster, with a whole archive and with one that has a gap. */
@Tag("process")
@Tag("restore-test")
@ResourceLock("real nodes")
@ExtendWith(ArchivedClasses.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Execution(ExecutionMode.SAME_THREAD)
class RestoreTestTest {
  private static final Path ALERTS = Path.of("../config/examples/monitoring/regent-alerts.yml");
  private static final String ALERT = "RegentRestoreTestFailed";

  private Path directory;
  private BackedUpCluster cluster;

  @BeforeAll
  void start(@TempDir Path temporary) throws IOException, SQLException {
    assumeTrue(Shell.has("promtool"), "promtool is needed");
    directory = temporary;
    cluster = BackedUpCluster.start(directory);
    cluster.realistic().build();
    cluster.run("CREATE TABLE kept (id int PRIMARY KEY); INSERT INTO kept VALUES (1), (2)");
  }

  @AfterAll
  void stop() throws IOException {
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  @Order(1)
  void aScheduledTestPassesAndSaysHowLongARestoreTakes() throws Exception {
    assertThat(cluster.regent("backup", "test", "--every=soon").failed()).contains("or never");
    assertThat(status()).contains("none yet");

    cluster.regent("backup", "test", "--every=1s").succeeded();
    Await.until(BackedUpCluster.LIMIT, "a test is ordered", () -> status().contains("running on"));
    cluster.regent("backup", "test", "--every=never").succeeded();
    Await.until(BackedUpCluster.LIMIT, "the test ends", () -> !status().contains("running on"));

    assertThat(status()).containsPattern("passed .*; a restore takes about \\d");
    assertThat(cluster.regent("history").succeeded()).contains("restore-test-passed");
    assertThat(cluster.value("SELECT count(*) FROM pg_extension WHERE extname = 'amcheck'"))
        .isEqualTo("0");
    assertAlert(false);
  }

  @Test
  @Order(2)
  void aMissingSegmentFailsTheTestAndFiresTheAlert() throws Exception {
    // The primary has just read the repository, so it will not close the gap with a new backup.
    cluster.regent("backup", "now").succeeded();
    cluster.run("INSERT INTO kept VALUES (3)");
    Path segment = WalSegments.archive(cluster);
    Path aside = Files.move(segment, directory.resolve("segment"));

    assertThat(cluster.regent("backup", "test").failed())
        .contains("lacks the WAL segment " + segment.getFileName().toString().substring(0, 24));

    assertThat(status()).containsPattern("problem: the restore test on [ab] failed");
    assertAlert(true);
    Files.move(aside, segment);
  }

  @Test
  @Order(3)
  void aCorruptIndexFailsTheTestUntilItIsGone() throws Exception {
    assumeTrue(cluster.value("SHOW server_version_num").compareTo("140000") >= 0, "no pg_amcheck");
    // The index is now said to be in descending order, which its pages are not.
    cluster.run("UPDATE pg_index SET indoption = '3' WHERE indexrelid = 'kept_pkey'::regclass");

    assertThat(cluster.regent("backup", "test").failed()).contains("pg_amcheck", "kept_pkey");

    cluster.run("DROP TABLE kept");
    assertThat(cluster.regent("backup", "test").succeeded()).contains("found no corruption");
    assertThat(cluster.cluster().servers())
        .noneMatch(
            server -> Files.exists(Path.of(server.dataDirectory() + ".regent_restore_test")));
  }

  @Test
  @Order(4)
  @Timeout(value = 5, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void theLockOfAPreparedTransactionDoesNotHoldTheTestUp() throws Exception {
    cluster.regent("settings", "set", "max_prepared_transactions=1").succeeded();
    cluster.regent("restart", "--pending").succeeded();
    cluster.awaitRedundant();
    cluster.run("CREATE TABLE locked (id int PRIMARY KEY)");
    cluster.run("BEGIN; LOCK locked; PREPARE TRANSACTION 'it''s locked'");

    cluster.regent("backup", "test").succeeded();

    assertThat(cluster.value("SELECT gid FROM pg_prepared_xacts")).isEqualTo("it's locked");
  }

  private String status() {
    return cluster.regent("status").out().replaceAll("\\s+", " ");
  }

  /** Evaluates the shipped rules on the sample that the primary's node exports. */
  private void assertAlert(boolean fires) throws Exception {
    URI metrics =
        cluster.cluster().plan().node(cluster.primary().node()).http().resolve("/metrics");
    String sample;
    try (InputStream page = metrics.toURL().openStream()) {
      sample =
          new String(page.readAllBytes(), StandardCharsets.UTF_8)
              .lines()
              .filter(line -> line.startsWith("regent_restore_test_failed"))
              .findFirst()
              .orElseThrow();
    }
    int blank = sample.lastIndexOf(' ');
    String test =
        """
        rule_files: [%s]
        tests:
          - interval: 1m
            input_series: [{series: '%s', values: '%s+0x10'}]
            promql_expr_test:
              - expr: count(ALERTS{alertname="%s", alertstate="firing"}) or vector(0)
                eval_time: 10m
                exp_samples: [{labels: '{}', value: %d}]
        """
            .formatted(
                ALERTS.toAbsolutePath(),
                sample.substring(0, blank),
                sample.substring(blank + 1),
                ALERT,
                fires ? 1 : 0);
    Path file = Files.writeString(directory.resolve("alert-test.yml"), test);
    Process promtool =
        new ProcessBuilder("promtool", "test", "rules", file.toString())
            .redirectErrorStream(true)
            .start();
    String output = new String(promtool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(promtool.waitFor()).as(output).isZero();
  }
}
