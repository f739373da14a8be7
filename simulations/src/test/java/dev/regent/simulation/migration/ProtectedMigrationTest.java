package dev.regent.simulation.migration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.os.Shell;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A takeover keeps what protects the data, or refuses. Node b is synchronous, and c is delayed. */
@Tag("adopt")
class ProtectedMigrationTest extends Deployment {
  private static final String RETENTION = "wal_keep_size = 900GB, max_slot_wal_keep_size = -1";

  @Override
  protected void start(Path directory) throws IOException {
    boot(directory, A, B, C);
    startPlainReplication();
    alter(A, "archive_mode", "on");
    alter(A, "archive_command", "true");
    restart(A, "");
    alter(A, "synchronous_standby_names", "old_b");
    query(A, "CREATE TABLE kept AS SELECT 1 AS id");
    awaitValue(C, "SELECT count(*) FROM kept", "1");
    alter(C, "recovery_min_apply_delay", "1h");
    awaitValue(C, "SHOW recovery_min_apply_delay", "1h");
    configure("", SOCKET_SETTING);
  }

  @Override
  public String serverSettings() {
    return "wal_keep_size = 900GB\n";
  }

  @Test
  @Order(1)
  void thePrimaryIsRefusedWhileCommitsOrWalWouldBeProtectedLess() {
    query(A, "SELECT pg_create_physical_replication_slot('archiver')");
    assertObstacles(survey(A), "add wal_keep_size = 921600MB", "add max_slot_wal_keep_size = -1");

    hosts.run(
        A,
        "cat >data/patroni.dynamic.json",
        "{\"synchronous_mode\": \"quorum\", \"synchronous_node_count\": 2}");
    assertObstacles(survey(A), "set confirmations = 2");
    hosts.run(
        A,
        "install -o postgres -m 600 /dev/null watchdog"
            + " && echo regent.node.watchdog.device = $PWD/watchdog >>node.conf");
    assertThat(survey(A).output()).contains("Patroni may have used the watchdog");
    hosts.run(A, "rm data/patroni.dynamic.json");
  }

  @Test
  @Order(2)
  void aStandbyThatHoldsBackItsReplayIsRefused() {
    assertObstacles(survey(C), "set delay = 3600000 ms", "has not replayed the creation");

    alter(B, "recovery_target_name", "before_the_change");

    restart(B, "-c default_transaction_read_only=on -c synchronous_commit=remote_apply");
    query(B, "SELECT pg_wal_replay_pause()");
    assertObstacles(
        survey(B),
        "replay is paused",
        "has recovery_target_name",
        "default_transaction_read_only is on PostgreSQL's command line",
        "synchronous_commit is on PostgreSQL's command line");
    query(B, "ALTER SYSTEM RESET recovery_target_name");

    restart(B, "");
  }

  @Test
  @Order(3)
  void aStandbyThatWouldNotArchiveIsRefused() {
    configureWith(RETENTION);
    awaitValue(A, "SELECT count(*) FROM pg_stat_replication WHERE sync_state = 'sync'", "1");
    hosts.run(A, "regent adopt");
    assertObstacles(survey(B), "the primary archives its WAL");
  }

  @Test
  @Order(4)
  void theDelayAndTheModeHoldThroughTheTakeover() {
    configureWith(RETENTION + ", archive_mode = on, archive_command = \"true\"");
    letTheDelayPass();
    query(A, "DELETE FROM kept");
    // The delayed standby's backlog must not count as replication lag.
    query(A, "CREATE TABLE bulk AS SELECT generate_series(1, 400000)");
    awaitValue(B, "SELECT count(*) FROM bulk", "400000");
    adopt();
    String before = postmaster(C);
    startDaemons();
    resume();

    awaitValue(C, "SELECT current_setting('config_file') ~ '/run/'", "t");
    assertThat(postmaster(C)).isNotEqualTo(before);
    assertThat(query(C, "SHOW recovery_min_apply_delay")).isEqualTo("1h");
    assertThat(query(C, "SELECT count(*) FROM kept")).isEqualTo("1");
    assertThat(query(A, "SHOW synchronous_standby_names")).isEqualTo("ANY 1 (\"b\")");
    assertThat(query(B, "SHOW wal_keep_size")).isEqualTo("900GB");
  }

  /** The restartpoint keeps c from replaying, and delaying, the same commits after its restart. */
  private void letTheDelayPass() {
    alter(C, "recovery_min_apply_delay", "0");
    query(A, "CHECKPOINT");
    String end = query(A, "SELECT pg_current_wal_flush_lsn()");
    awaitValue(C, "SELECT pg_last_wal_replay_lsn() >= '%s'".formatted(end), "t");
    query(C, "CHECKPOINT");
    alter(C, "recovery_min_apply_delay", "1h");
    awaitValue(C, "SHOW recovery_min_apply_delay", "1h");
  }

  private void configureWith(String settings) {
    configure("mode = protection", SOCKET_SETTING + "\nsettings { " + settings + " }");
    cluster
        .nodes()
        .forEach(node -> hosts.run(node, "sed -i 's/{ node = c,/& delay = 1 h,/' node.conf"));
  }

  private Shell.Result survey(NodeId node) {
    return hosts.attempt(node, "regent adopt --dry-run");
  }

  private void alter(NodeId node, String name, String value) {
    query(node, "ALTER SYSTEM SET %s = '%s'".formatted(name, value));
    query(node, "SELECT pg_reload_conf()");
  }

  private void restart(NodeId node, String options) {
    hosts.run(
        node,
        "%1$s%2$s/pg_ctl stop -D %3$s && %1$s%2$s/pg_ctl start -D %3$s -o '%4$s'"
                .formatted(AS_POSTGRES, bin, DATA, options)
            + " >postgresql.log 2>&1");
  }

  private static void assertObstacles(Shell.Result result, String... texts) {
    assertThat(result.code()).as(result.output()).isEqualTo(1);
    assertThat(result.output()).contains(texts);
  }
}
