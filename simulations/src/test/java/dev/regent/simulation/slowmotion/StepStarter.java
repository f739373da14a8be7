package dev.regent.simulation.slowmotion;

import static dev.regent.simulation.slowmotion.SlowCluster.WITNESS;

import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.control.ClusterStatus;
import dev.regent.simulation.harness.faults.HostOperation;
import dev.regent.simulation.harness.hosts.Launcher;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.slowmotion.SlowCluster.Roles;
import java.time.Duration;
import java.util.Optional;

/** Brings a redundant cluster into the middle of a long step, with all machines and links up. */
record StepStarter(SlowCluster cluster, Clients clients, Roles roles) {
  /** Writes 4 MB of WAL and dirties 500 pages. */
  private static final String BALLAST =
      "TRUNCATE public.ballast;"
          + " INSERT INTO public.ballast SELECT repeat('x', 1900) FROM generate_series(1, 2000)";

  /** Takes 160 MB, and writes little WAL. */
  private static final String BULK =
      "CREATE TABLE public.bulk WITH (fillfactor = 10)"
          + " AS SELECT repeat('x', 400) FROM generate_series(1, 20000)";

  private static final String SWITCH_SEGMENT =
      "SELECT pg_logical_emit_message(false, 'test', ''), pg_switch_wal()";

  /** pg_basebackup reports its WAL position at least every 10 s. */
  private static final Duration FEEDBACK_LIMIT = Duration.ofSeconds(12);

  /**
   * A step that is under way.
   *
   * @param worker the node whose process is slowed
   */
  record Started(Roles roles, NodeId worker) {}

  /** Starts the step. It is slow on both data nodes, so it stays slow after a role change. */
  Started start(LongStep step) {
    if (step.hasStreamingStandby() || step == LongStep.BASE_BACKUP || step == LongStep.REWIND) {
      cluster.files().slow(roles.primary(), step.rule());
      cluster.files().slow(roles.standby(), step.rule());
    }
    return switch (step) {
      case BASE_BACKUP -> baseBackup();
      case REWIND -> rewind();
      case CRASH_RECOVERY -> crashRecovery();
      case REPLAY -> replay();
      case CHECKPOINT -> checkpoint();
      case FETCH -> fetch();
      case ARCHIVING -> archiving();
      case BACKUP -> backup();
      case RESTORE -> restore();
      case REPAIR -> repair();
      case IN_PLACE -> inPlace();
      case FIRST_COPY -> firstCopy();
    };
  }

  /** The standby returns after the primary has removed WAL that it needs. */
  private Started baseBackup() {
    leaveStandbyBehind();
    cluster.repair();
    Started started = awaitSlowed(roles, roles.primary());
    // A base backup that wrongly confirms commits gets the time to do so.
    var _ = clients.isAcknowledgedBy(roles.primary(), FEEDBACK_LIMIT);
    return started;
  }

  private Started repair() {
    leaveStandbyBehind();
    backUpLargeDatabase();
    cluster.files().slow(roles.standby(), LongStep.REPAIR.rule());
    cluster.repair();
    return awaitSlowed(roles, roles.standby());
  }

  private Started inPlace() {
    cluster.files().slow(roles.primary(), LongStep.IN_PLACE.rule());
    cluster.regent("reinit", "--node=" + roles.standby(), "--in-place", "--no-wait").succeeded();
    return awaitSlowed(roles, roles.primary());
  }

  private Started firstCopy() {
    backUpLargeDatabase();
    cluster.files().slow(roles.standby(), LongStep.FIRST_COPY.rule());
    cluster.hurt(roles.standby(), HostOperation.REJOIN);
    return awaitSlowed(roles, roles.standby());
  }

  /** The backups are faster than the primary only if the database is larger than their WAL. */
  private void backUpLargeDatabase() {
    onPrimary(BULK);
    cluster.regent("backup", "now", "--type=full").succeeded();
  }

  private void leaveStandbyBehind() {
    cluster.hurt(roles.standby(), HostOperation.POWER_OFF);
    onPrimary(
        "SELECT pg_terminate_backend(active_pid) FROM pg_replication_slots WHERE %s"
            .formatted(standbysSlot()),
        SWITCH_SEGMENT,
        SWITCH_SEGMENT,
        SWITCH_SEGMENT,
        SWITCH_SEGMENT);
    String oldest = "(SELECT min(name) FROM pg_ls_waldir() WHERE name ~ '^[0-9A-F]{24}$')";
    String kept = cluster.value(roles.primary(), "SELECT pg_current_wal_lsn() - 3 * 16777216");
    Await.result(
        Launcher.WAIT_LIMIT,
        "the primary removes its old WAL",
        () -> {
          onPrimary(
              "SELECT pg_replication_slot_advance(slot_name, pg_current_wal_flush_lsn())"
                  + " FROM pg_replication_slots WHERE NOT active AND "
                  + standbysSlot(),
              "CHECKPOINT");
          return cluster.value(
              roles.primary(), "SELECT %s >= pg_walfile_name('%s')".formatted(oldest, kept));
        },
        "t"::equals);
  }

  private String standbysSlot() {
    return "slot_name = '%s'".formatted(PostgresSettings.slotOf(roles.standby()));
  }

  /** The primary writes on while it is cut off, and returns after the failover. */
  private Started rewind() {
    onPrimary("CHECKPOINT");
    cluster.cut(roles.primary(), WITNESS);
    cluster.cut(roles.primary(), roles.standby());
    onPrimary(BALLAST);
    awaitPrimary(roles.standby());
    cluster.repair();
    return awaitSlowed(roles.swapped(), roles.primary());
  }

  /** The primary crashes, and recovers while its successor serves. */
  private Started crashRecovery() {
    onPrimary("CHECKPOINT", BALLAST);
    requireCommit();
    cluster.files().slow(roles.primary(), LongStep.CRASH_RECOVERY.rule());
    cluster.hurt(roles.primary(), HostOperation.KILL_POSTMASTER);
    awaitPrimary(roles.standby());
    cluster.files().slow(roles.standby(), LongStep.CRASH_RECOVERY.rule());
    return awaitSlowed(roles.swapped(), roles.primary());
  }

  private Started replay() {
    onPrimary(BALLAST);
    requireCommit();
    return awaitSlowed(roles, roles.standby());
  }

  private Started checkpoint() {
    onPrimary(BALLAST);
    return startCheckpoint(roles.primary());
  }

  /** Starts a slow checkpoint on one node only. On the standby, that is a restartpoint. */
  void checkpointOn(NodeId node) {
    cluster.files().slow(node, LongStep.CHECKPOINT.rule());
    onPrimary(BALLAST);
    if (node.equals(roles.standby())) {
      String end = cluster.value(roles.primary(), "SELECT pg_current_wal_lsn()", "CHECKPOINT");
      Await.result(
          Launcher.WAIT_LIMIT,
          "the standby replays the checkpoint",
          () -> cluster.value(node, "SELECT pg_last_wal_replay_lsn() >= '%s'".formatted(end)),
          "t"::equals);
    }
    startCheckpoint(node);
  }

  private Started startCheckpoint(NodeId node) {
    Thread.ofPlatform().daemon().start(() -> checkpointUntilInterrupted(node));
    return awaitSlowed(roles, node);
  }

  private void checkpointUntilInterrupted(NodeId node) {
    try {
      cluster.run(node, "CHECKPOINT");
    } catch (DrillFailed expected) {
      // The fault has stopped the server.
    }
  }

  /**
   * The primary is lost after the witness alone has confirmed commits. Its machine returns during
   * the fetch, and a slow crash recovery keeps it from taking over again.
   */
  private Started fetch() {
    cluster.files().slow(roles.standby(), LongStep.FETCH.rule());
    cluster.files().slow(roles.primary(), LongStep.CRASH_RECOVERY.rule());
    cluster.cut(roles.primary(), roles.standby());
    Await.result(
        Launcher.WAIT_LIMIT, "the witness confirms", cluster::isWitnessConfirming, is -> is);
    onPrimary(BALLAST);
    requireCommit();
    cluster.hurt(roles.primary(), HostOperation.POWER_OFF);
    Started started = awaitSlowed(roles, roles.standby());
    cluster.repair();
    awaitSlowed(roles, roles.primary());
    return started;
  }

  private Started archiving() {
    onPrimary(SWITCH_SEGMENT);
    return awaitSlowed(roles, roles.primary());
  }

  private Started backup() {
    cluster.regent("backup", "now", "--type=full", "--no-wait").succeeded();
    return awaitSlowed(roles, roles.primary());
  }

  private Started restore() {
    cluster.regent("restore", "--to=latest", "--node=" + roles.standby(), "--no-wait").succeeded();
    return awaitSlowed(roles, roles.standby());
  }

  private void onPrimary(String... statements) {
    cluster.run(roles.primary(), statements);
  }

  private void requireCommit() {
    if (clients.nextCommit(Launcher.WAIT_LIMIT).isEmpty()) {
      throw new DrillFailed("the clients cannot write before the fault");
    }
  }

  private void awaitPrimary(NodeId node) {
    Await.result(
        Launcher.WAIT_LIMIT,
        node + " is the primary",
        () -> cluster.nodes().status().flatMap(ClusterStatus::primary),
        Optional.of(node)::equals);
  }

  private Started awaitSlowed(Roles now, NodeId worker) {
    if (!cluster.files().isDelaying(worker, Launcher.WAIT_LIMIT)) {
      throw new DrillFailed("the step has not begun on " + worker);
    }
    return new Started(now, worker);
  }
}
