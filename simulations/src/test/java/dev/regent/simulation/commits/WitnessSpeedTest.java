package dev.regent.simulation.commits;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.backup.NewMachines;
import dev.regent.simulation.demo.ArchivedClasses;
import dev.regent.simulation.harness.control.Signals;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.postgres.Sql;
import dev.regent.simulation.suite.OrderedSteps;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;

/** Measures what WAL on the witness costs in a secured cluster, for docs/replication-modes.md. */
@Tag("benchmark")
@Isolated
@ExtendWith(ArchivedClasses.class)
class WitnessSpeedTest extends OrderedSteps {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");
  private static final int RUNS = 7;
  private static final int TURNS = 3;
  private static final String WRITE =
      "SELECT pg_logical_emit_message(true, 'load', repeat('x', %d))";
  private NewMachines cluster;
  private Sql sql;

  private record Rates(List<Double> commits, List<Double> megabytes) {}

  @Override
  protected void start(Path directory) throws IOException {
    cluster = closeLater(new NewMachines(directory));
    cluster.setUp("--database=demo");
    cluster.awaitRedundant();
  }

  @Test
  @Order(1)
  void aSilentStandbyStallsCommitsBriefly() throws Exception {
    sql = closeLater(cluster.connect(A));
    sql.run("SET synchronous_commit = on");
    cluster.regent("witness-wal", "enable").succeeded();
    List<Double> stalls = new ArrayList<>();
    for (int run = 0; run < RUNS; run++) {
      long receiver =
          Long.parseLong(cluster.value(B, "postgres", "SELECT pid FROM pg_stat_wal_receiver"));
      Signals.freeze(receiver);
      stalls.add(seconds(WRITE.formatted(100)));
      Signals.thaw(receiver);
      awaitRule("ANY 1 (b)");
    }
    assertThat(median("stall in seconds", stalls)).isLessThanOrEqualTo(0.6);
  }

  @Test
  @Order(2)
  void latencyAndRateAreCloseToThoseWithoutIt() throws Exception {
    List<Double> ratios = new ArrayList<>();
    for (int run = 0; run < RUNS; run++) {
      cluster.regent("witness-wal", "enable").succeeded();
      double with = latency();
      cluster.regent("witness-wal", "disable").succeeded();
      ratios.add(with / latency());
    }
    cluster.regent("set-mode", "--mode=protection").succeeded();
    Rates plain = new Rates(new ArrayList<>(), new ArrayList<>());
    Rates own = new Rates(new ArrayList<>(), new ArrayList<>());
    // The speed of a shared machine drifts, so the two take turns.
    for (int turn = 0; turn < TURNS; turn++) {
      cluster.crash(B);
      Process reference = receiveWalAsTheStandby();
      try {
        measure(plain);
      } finally {
        reference.destroyForcibly().waitFor();
      }
      cluster.regent("witness-wal", "enable").succeeded();
      awaitRule("ANY 1 (w)");
      measure(own);
      cluster.processes().control(B).release();
      cluster.awaitRedundant();
      awaitRule("ANY 1 (b)");
      cluster.regent("witness-wal", "disable").succeeded();
    }
    double commits =
        median("witness, commits a second", own.commits())
            / median("pg_receivewal, commits a second", plain.commits());
    double bulk =
        median("witness, MB a second", own.megabytes())
            / median("pg_receivewal, MB a second", plain.megabytes());
    SoftAssertions.assertSoftly(softly -> {
      softly.assertThat(median("ratio of latencies", ratios)).isLessThanOrEqualTo(1.1);
      softly.assertThat(commits).as("commits").isGreaterThanOrEqualTo(0.7);
      softly.assertThat(bulk).as("bulk load").isGreaterThanOrEqualTo(0.7);
    });
  }

  /** Returns the median time of a commit, at about 100 commits a second. */
  private double latency() throws SQLException {
    List<Double> times = new ArrayList<>();
    for (int commit = 0; commit < 301; commit++) {
      times.add(seconds(WRITE.formatted(500)));
      LockSupport.parkNanos(Duration.ofMillis(9).toNanos());
    }
    return times.stream().sorted().toList().get(times.size() / 2);
  }

  private void measure(Rates rates) throws SQLException {
    for (int run = 0; run < RUNS; run++) {
      rates
          .commits()
          .add(
              500
                  / seconds(
                      "DO $$ BEGIN FOR i IN 1..500 LOOP PERFORM (%s); COMMIT; END LOOP; END $$"
                          .formatted(WRITE.formatted(500))));
      rates
          .megabytes()
          .add(32 / seconds(WRITE.formatted(1 << 20) + " FROM generate_series(1, 32)"));
    }
  }

  private Process receiveWalAsTheStandby() throws IOException {
    Path directory = Files.createTempDirectory(cluster.files(B).directory(), "received");
    ProcessBuilder builder =
        new ProcessBuilder(
            cluster.processes().programs().directory().resolve("pg_receivewal").toString(),
            "--synchronous",
            "--directory=" + directory,
            "--dbname=user=regent_repl application_name=b host=" + NewMachines.address(A));
    builder
        .environment()
        .put(
            "PGPASSWORD",
            Files.readString(cluster.files(A).state().resolve("secrets/regent_repl.password"))
                .strip());
    return builder.redirectError(ProcessBuilder.Redirect.INHERIT).start();
  }

  private void awaitRule(String rule) {
    Await.result(
        LIMIT,
        rule,
        () -> {
          Await.pass(Duration.ofSeconds(2));
          return cluster.regent("status").out();
        },
        status -> status.contains(rule));
    Await.pass(Duration.ofSeconds(2));
  }

  private double seconds(String statement) throws SQLException {
    long start = System.nanoTime();
    sql.run(statement);
    return (System.nanoTime() - start) / 1e9;
  }

  private static double median(String name, List<Double> values) {
    List<Double> sorted = values.stream().sorted().toList();
    System.out.printf("%s: %s%n", name, sorted.stream().map("%.2f"::formatted).toList());
    return sorted.get(sorted.size() / 2);
  }
}
