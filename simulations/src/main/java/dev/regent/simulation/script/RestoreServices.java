package dev.regent.simulation.script;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.backup.BackupPlan;
import dev.regent.protocol.backup.BackupResult;
import dev.regent.protocol.backup.BackupSchedule;
import dev.regent.protocol.backup.BackupType;
import dev.regent.protocol.command.BackupCommand;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.restore.Restore;
import dev.regent.protocol.restore.RestorePoint;
import dev.regent.protocol.restore.RestoreProgress;
import dev.regent.protocol.restore.RestoreTarget;
import dev.regent.protocol.state.Backups;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.simulation.world.World;
import dev.regent.simulation.world.base.Nanos;
import dev.regent.simulation.world.node.Node;
import dev.regent.simulation.world.node.VoterHost;
import dev.regent.simulation.world.postgres.LongStep;
import dev.regent.simulation.world.postgres.Postgres;
import dev.regent.simulation.world.postgres.SimRestore;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Models the work that the daemons do for backups and restored copies. It starts only when the
 * first backup or restore is ordered, so that it does not change the course of runs that have
 * neither.
 */
final class RestoreServices {
  private static final String BY = "the scenario";
  private static final int ROWS_BACK = 20;

  private final World world;
  private final Map<Revision, Long> begunAt = new TreeMap<>();
  private boolean isRunning;
  private boolean takesBackups;

  RestoreServices(World world) {
    this.world = world;
  }

  /** Sets up backups if necessary, and orders one. */
  void backUp(Node leader) {
    takesBackups = true;
    setUp(leader);
    leader.ask(new BackupCommand.StartBackup(BackupType.FULL, BY));
  }

  private void setUp(Node leader) {
    if (!isRunning) {
      isRunning = true;
      world.servers().forEach(server -> repeat(world.node(server.node()), server));
    }
    if (world.database().flatMap(DatabaseState::backups).isEmpty()) {
      var plan =
          new BackupPlan(
              "0".repeat(32), "/backups", "main", BackupSchedule.standard(Instant.EPOCH));
      leader.ask(new BackupCommand.ConfigureBackups(plan, BY));
    }
  }

  /**
   * Sets up backups if necessary, and orders a point-in-time restore to just before one of the most
   * recently written rows. If there are no rows, it orders no restore.
   */
  void order(Node leader, NodeId node) {
    setUp(leader);
    List<Integer> rows =
        world.database().flatMap(this::source).stream()
            .flatMap(server -> server.facts().rowsHere().stream().boxed())
            .toList();
    if (!rows.isEmpty()) {
      var target = new RestoreTarget.BeforeXid(rows.get(Math.max(0, rows.size() - ROWS_BACK)));
      leader.ask(new Command.StartRestore(target, Optional.of(node), Optional.empty(), BY));
    }
  }

  private Optional<Postgres> source(DatabaseState state) {
    return state.lastPromoted().map(last -> world.server(last.node()));
  }

  private void repeat(Node node, Postgres server) {
    world
        .sim()
        .agenda()
        .after(
            world.sim().random().between(100 * Nanos.MILLI, 400 * Nanos.MILLI),
            () -> {
              committed(node).ifPresent(state -> work(node, server, state));
              committed(node).ifPresent(state -> backUp(node, server, state));
              repeat(node, server);
            });
  }

  private static Optional<DatabaseState> committed(Node node) {
    return node.voter()
        .filter(_ -> !node.isFrozen())
        .flatMap(VoterHost::state)
        .filter(
            one -> one.observations().upkeep().committed().equals(one.replica().acceptedRevision()))
        .flatMap(one -> one.replica().state());
  }

  private void backUp(Node node, Postgres server, DatabaseState state) {
    state
        .backups()
        .flatMap(Backups::order)
        .filter(order ->
            takesBackups && server.isOpenPrimary() && isOver(server, LongStep.BACKUP, order.id()))
        .map(order -> new BackupResult(order.id(), node.id(), Instant.EPOCH, true, "full"))
        .ifPresent(result -> node.ask(new BackupCommand.RecordBackup(result)));
  }

  private boolean isOver(Postgres server, LongStep step, Revision order) {
    return server.strain().steps().work(step, begunAt.computeIfAbsent(order, _ -> world.now()));
  }

  private void work(Node node, Postgres server, DatabaseState state) {
    SimRestore copy = server.restore();
    Optional<Restore> own = state.restore().filter(one -> one.node().equals(node.id()));
    if (own.isEmpty()) {
      state.restores().ifPresent(_ -> copy.tidy());
      return;
    }
    Restore restore = own.get();
    Optional<RestoreProgress> progress =
        switch (restore.stage()) {
          case Restore.Restoring _ ->
              isOver(server, LongStep.RESTORE, restore.since())
                  ? Optional.of(restore(copy, restore, state))
                  : Optional.empty();
          case Restore.Accepted accepted ->
              Optional.of(
                  copy.prepare(restore.since(), accepted.reserved())
                      ? new RestoreProgress.Prepared(Instant.EPOCH)
                      : new RestoreProgress.Failed("the copy is gone"));
          case Restore.Failed _ -> {
            copy.tidy();
            yield Optional.empty();
          }
          case Restore.Ready _, Restore.Switching _, Restore.Abandoned _ -> Optional.empty();
        };
    progress.ifPresent(
        done -> node.ask(new Command.RecordRestore(restore.since(), done, node.id().name())));
  }

  private RestoreProgress restore(SimRestore copy, Restore restore, DatabaseState state) {
    copy.tidy();
    long row = ((RestoreTarget.BeforeXid) restore.target()).xid();
    return copy.restore(source(state).orElseThrow(), row)
        .<RestoreProgress>map(position ->
            new RestoreProgress.Paused(
                new RestorePoint(position, Optional.empty(), "backup"), 15_432, TimelineId.NONE))
        .orElseGet(() -> new RestoreProgress.Failed("the archive lacks the target"));
  }
}
