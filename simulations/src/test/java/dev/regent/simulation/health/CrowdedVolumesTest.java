package dev.regent.simulation.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.hosts.Launcher;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.Shell;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs pgbench, large sorts, bulk loads, backups and restore tests on ext4 volumes that are 85%
 * full, without an operator (F1 to F9). The property {@code regent.minutes} sets the duration.
 */
@Tag("crowded-volumes")
@Timeout(value = 12, unit = TimeUnit.HOURS)
class CrowdedVolumesTest extends WatchedCluster {
  private static final Duration DURATION = Duration.ofMinutes(Long.getLong("regent.minutes", 30));
  private static final Duration GRACE = Duration.ofSeconds(15);
  private static final Duration LOAD_LIMIT = Duration.ofMinutes(10);

  /** Each of these rows takes 1 MB. All of them are more than a volume has free. */
  private static final String ROWS =
      "SELECT repeat(md5(n::text), 32768) AS v FROM generate_series(1, 2400) n"
          + " WHERE pg_sleep(0.02)::text = ''";

  private static final String ADD_ROWS = "INSERT INTO bulk " + ROWS.replace("2400", "20");

  private final List<Duration> recoveries = new ArrayList<>();
  private int passedRestoreTests;

  @Override
  protected void start(Path directory) throws IOException {
    require("mkfs.ext4", "e2fsprogs");
    require("pgbackrest", "pgbackrest");
    boot(directory, A, B);
    for (NodeId node : dataNodes) {
      hosts.run(
          node,
          "truncate -s 14G volume && mkfs.ext4 -q -m 0 -N 20000 -J size=16 volume"
              + " && mkdir data && mount -o loop,noinit_itable volume data");
    }
    startCluster("max_wal_size = 96MB, min_wal_size = 32MB, archive_mode = on");
    hosts.run(CLIENT, "%s/pgbench -i -s 2 '%s'".formatted(bin, conninfo()));
    hosts.run(A, "chmod 755 %s; install -d -o postgres %1$s/repository".formatted(directory));
    hosts.run(
        A,
        "cat >options; regent backup setup --yes --options-file options --repository %s/repository"
            .formatted(directory),
        "repo1-bundle=y\ncompress-type=lz4\n");
    primary = awaitRedundant();
    dataNodes.forEach(node -> fill(node, "ballast", 15));
    awaitHealthy();
  }

  private void fill(NodeId node, String file, int freePercent) {
    hosts.run(
        node,
        ("fallocate -l $(df -m --output=avail,size data"
                + " | awk 'END { print $1 - int($2 * %d / 100) }')M data/%s")
            .formatted(freePercent, file));
  }

  @Test
  @Order(1)
  void aRestoredCopyIsGivenUpBeforeWritesStop() {
    String moment = query(primary, "SELECT to_json(clock_timestamp())");
    application.awaitWrites();
    hosts.run(A, "regent restore --to %s --node %s".formatted(moment, primary));
    fill(primary, "dump", 7);
    awaitText("", "the copy was given up");
    assertThat(hosts.run(primary, "ls data; rm data/dump").lines())
        .noneMatch(name -> name.endsWith(".regent_restore"));
    hosts.run(A, "regent restore --discard");
    assertThat(application.failedWrites).isEmpty();
  }

  @Test
  @Order(2)
  void writesResumeWheneverTheirCauseHasGone() {
    // pgbench gives up at its first error, so it runs in rounds.
    hosts.write(
        CLIENT,
        "load",
        "while [ ! -e end ]; do %s/pgbench -n -c 2 -R 50 -T 5 '%s' || sleep 1; done"
            .formatted(bin, conninfo()));
    hosts.start(CLIENT, "pgbench", "sh load");
    Instant end = Instant.now().plus(DURATION);
    do {
      cause("a sort", this::sort);
      cause("a bulk load", this::loadAndDrop);
      cause("a backup", () -> hosts.run(A, "regent backup now"));
      cause("a restore test", this::testRestore);
    } while (Instant.now().isBefore(end));
    hosts.run(CLIENT, "touch end");

    assertThat(hosts.run(CLIENT, "cat pgbench.log")).contains("tps = ");
    assertThat(passedRestoreTests).isPositive();
    assertThat(get("/history")).contains("canceled the query", "stopped writes");
    primary = awaitRedundant();
    application.awaitWrites();
    assertEveryRow();
    if (Boolean.getBoolean("regent.benchmark")) {
      assertThat(recoveries).allMatch(time -> time.compareTo(GRACE) <= 0);
    }
  }

  /** Notes how long after the end of a cause the last write was refused. */
  private void cause(String name, Runnable work) {
    primary = awaitRedundant();
    work.run();
    Instant ended = Instant.now();
    Await.until(
        Launcher.WAIT_LIMIT,
        "no write is refused after " + name,
        () -> {
          application.awaitWrites();
          return !get("").contains("writes-stopped");
        });
    Duration took = Duration.between(ended, application.lastRefusal);
    recoveries.add(took.isNegative() ? Duration.ZERO : took);
    System.out.printf("After %s, writes were refused for %s%n", name, recoveries.getLast());
  }

  private void sort() {
    Shell.Result sort = run("SELECT count(*) FROM (%s ORDER BY 1 OFFSET 0) q".formatted(ROWS));
    assertThat(sort.output()).contains("canceling statement");
  }

  private void loadAndDrop() {
    assertThat(run("CREATE TABLE bulk (v text); ALTER TABLE bulk ALTER v SET STORAGE EXTERNAL"))
        .extracting(Shell.Result::code)
        .isEqualTo(0);
    Await.until(LOAD_LIMIT, "the load is stopped", () -> run(ADD_ROWS).code() != 0);
    Await.until(
        Launcher.WAIT_LIMIT,
        "the table is dropped",
        () -> run("BEGIN READ WRITE; DROP TABLE IF EXISTS bulk; COMMIT", true).code() == 0);
  }

  /** A test that does not fit must say so, and leave the live server alone. */
  private void testRestore() {
    Shell.Result test = hosts.attempt(A, "regent backup test");
    System.out.println(test.output());
    if (test.code() == 0) {
      passedRestoreTests++;
    } else {
      assertThat(test.output()).containsAnyOf("free some space", "short of disk space");
    }
  }

  private Shell.Result run(String sql) {
    return run(sql, false);
  }

  private Shell.Result run(String sql, boolean overridesStop) {
    return hosts.attempt(
        CLIENT,
        "%spsql -XAtq '%s' -c \"%s\""
            .formatted(
                overridesStop ? "PGOPTIONS='-c default_transaction_read_only=off' " : "",
                conninfo(),
                sql));
  }

  private String conninfo() {
    return "host=%s,%s port=%d user=postgres dbname=postgres target_session_attrs=primary"
        .formatted(hosts.address(A), hosts.address(B), port());
  }
}
