package dev.regent.protocol.state;

import dev.regent.protocol.Invariants;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.backup.BackupType;
import dev.regent.protocol.event.BackupEvent;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.event.RestoreEvent;
import dev.regent.protocol.event.RevokeReason;
import dev.regent.protocol.restore.Restore;
import dev.regent.protocol.restore.Restores;
import java.util.Optional;

/**
 * How the events of a point-in-time {@link Restore} change the state (B1 to B5). One data node
 * restores a backup into a second data directory, the copy. In the switch, the primary is revoked,
 * and the copy takes the place of that node's data directory and is promoted.
 */
final class RestoreChange {
  private RestoreChange() {}

  static DatabaseState changed(DatabaseState state, Revision revision, RestoreEvent event) {
    return switch (event) {
      case RestoreEvent.RestoreOrdered order -> ordered(state, revision, order);
      case RestoreEvent.RestoreReady(var paused) ->
          beside(state, new Restore.Ready(paused.point(), paused.port()), revision)
              .with(paused.archived());
      case RestoreEvent.RestoreAccepted accepted -> accepted(state, revision, accepted);
      case RestoreEvent.RestoreSwitchStarted started -> switching(state, revision, started);
      case RestoreEvent.RestoreAbandoned(String why) -> abandoned(state, revision, why);
      case RestoreEvent.RestoreFailed(String why) -> failed(state, revision, why);
      case RestoreEvent.RestoreDiscarded _ -> {
        requireBeside(state);
        yield with(state, Optional.empty());
      }
    };
  }

  private static DatabaseState ordered(
      DatabaseState state, Revision revision, RestoreEvent.RestoreOrdered order) {
    requireBeside(state);
    Restore.Stage stage = new Restore.Restoring();
    return with(
        state,
        Optional.of(
            new Restore(
                revision,
                order.node(),
                order.target(),
                order.timeline(),
                stage,
                revision,
                order.tablespaces())));
  }

  private static DatabaseState accepted(
      DatabaseState state, Revision revision, RestoreEvent.RestoreAccepted accepted) {
    Invariants.require(
        accepted.timeline().compareTo(state.highestTimeline()) > 0,
        "a restore reserves a timeline above all (S5)");
    var stage = new Restore.Accepted(accepted.point(), accepted.timeline(), accepted.by());
    return beside(state, stage, revision).with(accepted.timeline());
  }

  /**
   * Revokes the primary. The synchronous set and the last promotion are kept, in case the switch to
   * the copy is abandoned.
   */
  private static DatabaseState switching(
      DatabaseState state, Revision revision, RestoreEvent.RestoreSwitchStarted started) {
    Restore restore = state.restore().orElseThrow();
    Invariants.require(
        restore.stage() instanceof Restore.Accepted,
        "only a restore that a named operator accepted replaces the database (B2)");
    Restore.Accepted accepted = (Restore.Accepted) restore.stage();
    var stage = new Restore.Switching(accepted.point(), started.prepared().at());
    return beside(state, stage, revision).with(revoked(state.phase(), restore.node()));
  }

  private static DatabaseState abandoned(DatabaseState state, Revision revision, String why) {
    Invariants.require(
        state.isSwitchingToRestore() && state.phase() instanceof Phase.Revoked,
        "a switch is abandoned while no node holds a token (B4)");
    return with(state, state.restore().map(one -> one.in(new Restore.Abandoned(why), revision)))
        .with(revoked(state.phase(), state.lastPromoted().orElseThrow().node()));
  }

  private static DatabaseState failed(DatabaseState state, Revision revision, String why) {
    Invariants.require(!state.isSwitchingToRestore(), "a switch is abandoned before it fails (B4)");
    return with(state, state.restore().map(one -> one.in(new Restore.Failed(why), revision)));
  }

  /** Completes a restore whose copy has been promoted, and orders a full backup of it (B5). */
  static DatabaseState promoted(
      DatabaseState state, Revision revision, LedgerEvent.Promoted promoted) {
    Optional<Restore> restore = state.restore();
    if (restore.isEmpty() || !(restore.get().stage() instanceof Restore.Switching switching)) {
      return state;
    }
    var completed =
        new Restores.Completed(
            restore.get().id(),
            state.lastPromoted().orElseThrow().timeline(),
            switching.until(),
            promoted.timeline());
    return BackupChange.changed(
        state.with(state.restores().orElseThrow().completing(completed)),
        revision,
        new BackupEvent.BackupOrdered(BackupType.FULL, "the restore"));
  }

  /**
   * Ends a restore when the cluster is recovered from one node (L9). That node continues with its
   * current data directory, whether that is its original one or the copy.
   */
  static DatabaseState forgotten(DatabaseState state) {
    return state.restore().isPresent() ? with(state, Optional.empty()) : state;
  }

  private static Phase revoked(Phase phase, NodeId successor) {
    Invariants.require(
        phase instanceof Phase.Primary || phase instanceof Phase.Revoked,
        "a restore interrupts no promotion, switchover or pause (R4)");
    Optional<Phase.Revoked> before =
        phase instanceof Phase.Revoked revoked ? Optional.of(revoked) : Optional.empty();
    return new Phase.Revoked(
        before.map(Phase.Revoked::token).or(phase::leasable).orElseThrow(),
        phase.lastHolder().orElseThrow(),
        RevokeReason.RESTORE,
        Optional.of(successor),
        before.filter(Phase.Revoked::fenced).isPresent(),
        false);
  }

  /**
   * Advances a restore to its next stage. The switch must not have begun, so that the restored copy
   * is still beside the node's data directory and not in its place.
   */
  private static DatabaseState beside(DatabaseState state, Restore.Stage next, Revision revision) {
    requireBeside(state);
    return with(state, Optional.of(state.restore().orElseThrow().in(next, revision)));
  }

  private static void requireBeside(DatabaseState state) {
    Invariants.require(
        state.restore().filter(Restore::mayBeInPlace).isEmpty(),
        "the ledger remembers a copy for as long as it may be in place (B4)");
  }

  private static DatabaseState with(DatabaseState state, Optional<Restore> next) {
    return state.with(state.restores().orElse(Restores.NONE).with(next));
  }
}
