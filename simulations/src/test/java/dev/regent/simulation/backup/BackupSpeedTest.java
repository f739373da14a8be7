package dev.regent.simulation.backup;

import static dev.regent.simulation.backup.BackedUpCluster.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.demo.ArchivedClasses;
import dev.regent.simulation.harness.control.Signals;
import dev.regent.simulation.harness.os.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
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
import org.junit.jupiter.api.parallel.ResourceLock;

/** Times a backup, a failover during one, and a restore. Only an idle machine meets the limits. */
@Tag("process")
@Tag("benchmark")
@ResourceLock("real nodes")
@ExtendWith(ArchivedClasses.class)
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class BackupSpeedTest {
  private static final int MEGABYTES = Integer.getInteger("regent.backup.megabytes", 1024);
  private static final String WRITE = "INSERT INTO beats VALUES (1) RETURNING id";

  /** Two failovers differ by the time since the lease was last renewed. */
  private static final Duration FAILOVER_SPREAD = Duration.ofMillis(1500);

  private BackedUpCluster cluster;
  private RestoreClient client;

  @BeforeAll
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void fill(@TempDir Path directory) throws IOException, SQLException {
    cluster = BackedUpCluster.start(directory);
    client = new RestoreClient(cluster);
    cluster.run("CREATE TABLE beats (id int)");
    // A page holds 8 of these rows.
    cluster.run(
        "CREATE TABLE filler AS SELECT repeat(md5(n::text), 30) FROM generate_series(1, %d) n"
            .formatted(MEGABYTES * 128 * 8));
    // Autovacuum would otherwise rewrite the table during a measurement.
    cluster.run("VACUUM (FREEZE, ANALYZE) filler");
    // This backup waits for the checkpoint and the archiver, and warms the cache.
    cluster.awaitArchived();
    backUp();
  }

  @AfterAll
  void stop() throws IOException {
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  @Order(1)
  void aBackupTakesLittleLongerThanPgBackRestAlone() {
    Duration own =
        time(() -> pgBackRest("backup", "--type=full", "--start-fast", "--exclude=standby.signal"));

    compare("full backup", own, time(this::backUp));
  }

  @Test
  @Order(2)
  void aRunningBackupDoesNotDelayAFailover() {
    Duration without = failOver();
    cluster.regent("backup", "now", "--type", "full", "--no-wait").succeeded();
    cluster.awaitTrue("SELECT bool_or(application_name ~ 'pgBackRest') FROM pg_stat_activity");
    Duration with = failOver();
    Await.until(LIMIT, "it ends", () -> !cluster.regent("status").out().contains("is running"));

    System.out.printf(
        "a failover stopped writes for %d ms, and for %d ms during a backup%n",
        without.toMillis(), with.toMillis());
    assertThat(with).isLessThanOrEqualTo(without.plus(FAILOVER_SPREAD));
  }

  @Test
  @Order(3)
  void aRestoreTakesLittleLongerThanPgBackRestAlone() throws IOException, SQLException {
    cluster.run("SELECT pg_create_restore_point('target')");
    Path alone = cluster.makeDirectory("alone");
    Duration own = time(() -> pgBackRest("restore", "--type=none", "--pg1-path=" + alone));

    compare("restore", own, time(() -> client.restore("--to-name", "target")));
  }

  @Test
  @Order(4)
  void acceptingARestoreStopsWritesForAtMostFiveSeconds() {
    Duration pause = longestPause(() -> client.restore("--accept", "--accept-data-loss"));

    System.out.printf("accepting the restore stopped writes for %d ms%n", pause.toMillis());
    assertThat(pause).isLessThanOrEqualTo(Duration.ofSeconds(5));
  }

  private void backUp() {
    cluster.regent("backup", "now", "--type", "full").succeeded();
  }

  private Duration failOver() {
    NodeId old = cluster.primary().node();
    Duration pause = longestPause(() -> Signals.killNode(cluster.cluster(), old));
    cluster.cluster().control(old).release();
    cluster.awaitRedundant();
    return pause;
  }

  private static void compare(String what, Duration own, Duration regent) {
    System.out.printf(
        "%s of %d MB: pgBackRest %d ms, Regent %d ms%n",
        what, MEGABYTES, own.toMillis(), regent.toMillis());
    assertThat(regent).isLessThanOrEqualTo(own.multipliedBy(11).dividedBy(10).plusSeconds(5));
  }

  /** Runs pgBackRest with the primary's configuration. */
  private void pgBackRest(String... arguments) {
    Path run = cluster.cluster().plan().node(cluster.primary().node()).files().run();
    Stream<String> start =
        Stream.of(
            "PGHOST=127.0.0.1",
            "PGPASSFILE=" + run.resolve("demo/postgres/passfile"),
            "pgbackrest",
            "--config=" + run.resolve("demo/postgres/pgbackrest.conf"),
            "--stanza=demo");
    cluster.asPostgres(Stream.concat(start, Stream.of(arguments)).toArray(String[]::new));
  }

  private static Duration time(Runnable work) {
    long start = System.nanoTime();
    work.run();
    return Duration.ofNanos(System.nanoTime() - start);
  }

  /** Writes to whichever node accepts it, until the action has ended and a write has followed. */
  private Duration longestPause(Runnable action) {
    long last = System.nanoTime();
    var acting = CompletableFuture.runAsync(action);
    long longest = 0;
    boolean isOver = false;
    while (!isOver && System.nanoTime() - last < LIMIT.toNanos()) {
      boolean hasEnded = acting.isDone();
      if (cluster.cluster().servers().stream()
          .anyMatch(server -> client.answers(server.endpoint(), WRITE, "1"))) {
        longest = Math.max(longest, System.nanoTime() - last);
        last = System.nanoTime();
        isOver = hasEnded;
      }
      Await.pass(Duration.ofMillis(50));
    }
    acting.join();
    return isOver ? Duration.ofNanos(longest) : LIMIT;
  }
}
