package dev.regent.simulation.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.simulation.demo.ArchivedClasses;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** A full backup takes at most 1.1 times pgBackRest's own time, plus 5 s. */
@Tag("process")
@Tag("benchmark")
@ResourceLock("real nodes")
@ExtendWith(ArchivedClasses.class)
class BackupSpeedTest {
  private static final int MEGABYTES = Integer.getInteger("regent.backup.megabytes", 1024);

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void regentAddsLittleToPgBackRestsOwnTime(@TempDir Path directory) throws Exception {
    try (BackedUpCluster cluster = BackedUpCluster.start(directory)) {
      // A page holds 64 of these rows.
      cluster.run(
          "CREATE TABLE filler AS SELECT repeat(md5(n::text), 3) FROM generate_series(1, %d) n"
              .formatted(MEGABYTES * 128 * 64));
      // The first backup waits for the checkpoint and the archiver, and warms the cache.
      cluster.awaitArchived();
      cluster.regent("backup", "now", "--type", "full").succeeded();

      Duration own = time(() -> backUpDirectly(cluster));
      Duration regent = time(() -> cluster.regent("backup", "now", "--type", "full").succeeded());

      System.out.printf(
          "full backup of %d MB: pgBackRest %d ms, regent backup now %d ms%n",
          MEGABYTES, own.toMillis(), regent.toMillis());
      assertThat(regent).isLessThanOrEqualTo(own.multipliedBy(11).dividedBy(10).plusSeconds(5));
    }
  }

  private static void backUpDirectly(BackedUpCluster cluster) {
    Path run = cluster.cluster().plan().node(cluster.primary().node()).files().run();
    cluster.asPostgres(
        "PGHOST=127.0.0.1",
        "PGPASSFILE=" + run.resolve("demo/postgres/passfile"),
        "pgbackrest",
        "--config=" + run.resolve("demo/postgres/pgbackrest.conf"),
        "--stanza=demo",
        "--type=full",
        "--start-fast",
        "--exclude=standby.signal",
        "backup");
  }

  private static Duration time(Runnable work) {
    long start = System.nanoTime();
    work.run();
    return Duration.ofNanos(System.nanoTime() - start);
  }
}
