package dev.regent.simulation.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.control.Signals;
import dev.regent.simulation.harness.hosts.Launcher;
import dev.regent.simulation.harness.os.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Failovers while the operator's own WAL archive is polluted, hangs or is down (A3, D3). */
@Tag("archive-outage")
class FaultyArchiveTest extends WatchedCluster {
  private static final String SWITCH = "SELECT pg_walfile_name(pg_switch_wal())";

  /** A directory that all machines share, with the archive and the files that make it fail. */
  private Path shared;

  @Override
  protected void start(Path directory) throws IOException {
    boot(directory, A, B);
    shared = directory;
    hosts.run(A, "chmod 755 %s; install -d -o postgres %1$s/archive".formatted(shared));
    startCluster(
        """
        wal_keep_size = 0, archive_mode = on
        archive_command = "test ! -e %1$s/outage && cp %%p %1$s/archive/%%f"
        restore_command = "while test -e %1$s/hang; do sleep 1; done; cp %1$s/archive/%%f %%p"
        """
            .formatted(shared));
  }

  @Test
  @Order(1)
  void aFailoverIgnoresAndSkipsTheTimelineOfATestRestore() throws IOException {
    int foreign = restoreWithArchiving();
    assertThat(webhook.await("began foreign-timeline").toString())
        .contains("has timeline " + foreign);

    NodeId lost = failOver();

    assertThat(query(primary, "SELECT to_regclass('only_in_the_test')")).isEmpty();
    assertThat(timelineOf(query(primary, SWITCH))).isGreaterThan(foreign);
    hosts.powerOn(lost);
    awaitHealthy();
    hosts.run(lost, "test ! -e data.regent_kept");
  }

  @Test
  @Order(2)
  void aFailoverDoesNotWaitForAnArchiveThatHangs() throws IOException {
    Files.createFile(shared.resolve("hang"));

    hosts.powerOn(failOver());
    awaitRedundant();

    Files.delete(shared.resolve("hang"));
    awaitHealthy();
  }

  @Test
  @Order(3)
  void theArchiveHasNoGapAfterAnOutageInWhichThePrimaryIsLost() throws IOException {
    NodeId standby = other(primary);
    awaitArchived(nextSegment());
    Files.createFile(shared.resolve("outage"));
    List<String> missed = List.of(nextSegment(), nextSegment(), nextSegment());
    query(primary, "CHECKPOINT");
    String written = query(primary, "SELECT pg_current_wal_flush_lsn()");
    awaitValue(standby, "SELECT pg_last_wal_replay_lsn() >= '%s'".formatted(written), "t");
    awaitValue(
        standby,
        "SELECT min(restart_lsn) >= '0/%s000000' FROM pg_replication_slots"
            .formatted(missed.getFirst().substring(22)),
        "t");
    query(standby, "CHECKPOINT");

    failOver();
    Files.delete(shared.resolve("outage"));

    missed.forEach(this::awaitArchived);
  }

  /** Tests a backup on another machine with archiving on, and returns the copy's timeline. */
  private int restoreWithArchiving() {
    Path copy = shared.resolve("copy");
    hosts.run(A, "install -d -o postgres -m 700 " + copy);
    hosts.run(
        primary,
        "PGPASSWORD=$(cat state/secrets/regent_repl.password) %s%s/pg_basebackup -D %s"
                .formatted(AS_POSTGRES, bin, copy)
            + " -c fast -N -h 127.0.0.1 -U regent_repl");
    awaitArchived(nextSegment());
    hosts.run(
        CLIENT,
        "cd %s; touch recovery.signal; echo local all all trust >pg_hba.conf; cat >>postgresql.conf"
            .formatted(copy),
        """
        unix_socket_directories = '/run/postgresql'
        archive_mode = on
        archive_command = 'cp %%p %1$s/archive/%%f'
        restore_command = 'cp %1$s/archive/%%f %%p'
        """
            .formatted(shared));
    String control = "%s%s/pg_ctl -D %s -l %3$s/log ".formatted(AS_POSTGRES, bin, copy);
    hosts.run(CLIENT, control + "start");
    String sql = AS_POSTGRES + "psql -XAtq -h /run/postgresql -c '%s'";
    hosts.await(CLIENT, sql.formatted("CREATE TABLE only_in_the_test ()"));
    String last = awaitArchived(hosts.run(CLIENT, sql.formatted(SWITCH)).strip());
    hosts.run(CLIENT, control + "stop");
    return timelineOf(last);
  }

  /** Powers the primary off, waits until the standby has taken over, and returns the lost node. */
  private NodeId failOver() {
    NodeId lost = primary;
    Signals.kill(hosts.init(lost).orElseThrow());
    Await.until(Launcher.WAIT_LIMIT, lost + " is off", () -> hosts.init(lost).isEmpty());
    primary = other(lost);
    awaitValue(primary, "SELECT pg_is_in_recovery()", "f");
    application.awaitWrites();
    return lost;
  }

  private String nextSegment() {
    query(primary, "SELECT txid_current()");
    return query(primary, SWITCH);
  }

  private String awaitArchived(String segment) {
    Path file = shared.resolve("archive").resolve(segment);
    Await.until(Launcher.WAIT_LIMIT, segment + " is archived", () -> Files.exists(file));
    return segment;
  }

  private static int timelineOf(String segment) {
    return Integer.parseInt(segment, 0, 8, 16);
  }
}
