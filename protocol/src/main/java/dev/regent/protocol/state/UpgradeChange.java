package dev.regent.protocol.state;

import dev.regent.protocol.Invariants;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.SystemId;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.event.RevokeReason;
import dev.regent.protocol.event.UpgradeEvent;
import dev.regent.protocol.upgrade.OnlineProgress;
import dev.regent.protocol.upgrade.Upgrade;
import dev.regent.protocol.upgrade.Upgrade.Stage;
import dev.regent.protocol.upgrade.UpgradePlan;
import java.util.Optional;

/**
 * How the events of an upgrade of PostgreSQL change the state (U1 to U9). An upgrade in place runs
 * pg_upgrade while the primary is stopped. In an online upgrade, each data node runs a second
 * server with the other major version, which follows the primary by logical replication. In both
 * kinds, the switch is the change of the version that serves clients.
 */
public final class UpgradeChange {
  private UpgradeChange() {}

  static DatabaseState changed(DatabaseState state, Revision revision, UpgradeEvent event) {
    return switch (event) {
      case UpgradeEvent.Started(var plan, var _) -> stopping(state, begun(state, revision, plan));
      case UpgradeEvent.Sealed _ -> sealed(state, revision);
      case UpgradeEvent.Converted() ->
          state.with(in(state, Stage.CONVERTING).in(Stage.LINKING, revision));
      case UpgradeEvent.Committed() -> committed(state, revision);
      case UpgradeEvent.Aborted abort -> aborted(state, revision, abort);
      case UpgradeEvent.Finished _ -> state.with(finished(in(state, Stage.FINISHING), revision));
      case UpgradeEvent.StartedOnline(var plan, var _) ->
          state.with(
              begun(state, revision, plan)
                  .in(Stage.SYNCHRONIZING, revision)
                  .with(OnlineProgress.NONE));
      case UpgradeEvent.Synchronized() ->
          state.with(in(state, Stage.SYNCHRONIZING).in(Stage.REPLICATING, revision));
      case UpgradeEvent.SwitchStarted _ ->
          stopping(state, in(state, Stage.REPLICATING).in(Stage.STOPPING, revision));
      case UpgradeEvent.SwitchCanceled cancel -> canceled(state, revision, cancel);
      case UpgradeEvent.ReplicationEnded(String why, boolean failed) ->
          replicationEnded(state, revision, Optional.of(why).filter(_ -> failed));
    };
  }

  private static Upgrade begun(DatabaseState state, Revision revision, UpgradePlan plan) {
    Invariants.require(
        state.phase() instanceof Phase.Primary
            && state.upgrade().filter(Upgrade::isRunning).isEmpty(),
        "one upgrade at a time starts under a serving primary (U1)");
    NodeId source = ((Phase.Primary) state.phase()).holder().node();
    SystemId previous = state.systemId().orElseThrow();
    return new Upgrade(
        revision, plan, previous, source, Stage.STOPPING, revision, Optional.empty());
  }

  /** Stops the primary by starting a switchover whose target is the primary itself. */
  private static DatabaseState stopping(DatabaseState state, Upgrade upgrade) {
    Invariants.require(
        state.phase() instanceof Phase.Primary serving
            && serving.holder().node().equals(upgrade.source()),
        "the source of the upgrade serves (U7)");
    Phase.Primary primary = (Phase.Primary) state.phase();
    return state
        .with(upgrade)
        .with(
            new Phase.SwitchingOver(
                primary.token(), primary.holder(), primary.timeline(), upgrade.source(), false));
  }

  /**
   * Revokes the primary. The synchronous set and the last promotion are kept, in case the upgrade
   * is aborted.
   */
  private static DatabaseState sealed(DatabaseState state, Revision revision) {
    Upgrade upgrade = in(state, Stage.STOPPING);
    Invariants.require(
        state.phase() instanceof Phase.SwitchingOver,
        "the primary has stopped for the upgrade (U2)");
    Phase.SwitchingOver stopped = (Phase.SwitchingOver) state.phase();
    return state
        .with(upgrade.in(Stage.CONVERTING, revision))
        .with(
            new Phase.Revoked(
                stopped.token(),
                stopped.holder(),
                RevokeReason.UPGRADE,
                Optional.of(upgrade.source()),
                false,
                false));
  }

  private static DatabaseState committed(DatabaseState state, Revision revision) {
    Optional<OnlineProgress> online = state.upgrade().flatMap(Upgrade::online);
    // In an online upgrade, the second servers have all the data as soon as the primary has
    // stopped, so this one event both revokes the primary and commits the switch.
    DatabaseState revoked = online.isPresent() ? sealed(state, revision) : state;
    Invariants.require(revoked.phase() instanceof Phase.Revoked, "no old server has a token (U4)");
    Upgrade before = in(state, online.isPresent() ? Stage.STOPPING : Stage.LINKING);
    Upgrade next =
        online
            .map(last -> before.with(new OnlineProgress(last.switches() + 1, last.failure())))
            .orElse(before)
            .in(Stage.SWITCHING, revision);
    return revoked.with(next).with(next.activeSystemId());
  }

  /**
   * Returns whether a committed switch can be undone, because the version that served before it
   * still has all the data (U4). In an upgrade in place, the two versions share their files. The
   * switch can therefore be undone only until a node with the new version is granted the primary
   * role.
   */
  public static boolean canUndoSwitch(DatabaseState state) {
    Optional<Upgrade> upgrade = state.upgradeIn(Stage.SWITCHING);
    return upgrade.isPresent()
        && state.phase() instanceof Phase.Revoked revoked
        && (upgrade.get().online().isPresent()
            || state
                .lastPromoted()
                .filter(last -> last.token().equals(revoked.token()))
                .isPresent());
  }

  private static DatabaseState aborted(
      DatabaseState state, Revision revision, UpgradeEvent.Aborted abort) {
    if (canUndoSwitch(state)) {
      Upgrade failed = in(state, Stage.SWITCHING);
      Upgrade undone =
          failed.online().isPresent()
              ? failed
                  .with(new OnlineProgress(failed.switches() + 1, Optional.of(abort.why())))
                  .in(Stage.FINISHING, revision)
              : failed.in(Stage.ABORTED, revision);
      return state.with(undone).with(undone.activeSystemId());
    }
    Optional<Upgrade> upgrade =
        state.upgrade().filter(one -> one.isUndecided() && one.online().isEmpty());
    Invariants.require(
        upgrade.isPresent(), "no upgrade is aborted after its point of no return (U4)");
    DatabaseState next = state.with(upgrade.orElseThrow().in(Stage.ABORTED, revision));
    return notStopping(next, revision, abort.why(), abort.stillServing());
  }

  private static DatabaseState canceled(
      DatabaseState state, Revision revision, UpgradeEvent.SwitchCanceled cancel) {
    Upgrade upgrade = in(state, Stage.STOPPING);
    Invariants.require(upgrade.online().isPresent(), "only an online upgrade has a switch");
    return notStopping(
        state.with(upgrade.in(Stage.SYNCHRONIZING, revision)),
        revision,
        cancel.why(),
        cancel.stillServing());
  }

  private static DatabaseState notStopping(
      DatabaseState state, Revision revision, String why, boolean stillServing) {
    return state.phase() instanceof Phase.SwitchingOver
        ? StateChange.apply(
            state, revision, new LedgerEvent.SwitchoverAborted(why, Optional.of(stillServing)))
        : state;
  }

  private static DatabaseState replicationEnded(
      DatabaseState state, Revision revision, Optional<String> failure) {
    Optional<Upgrade> upgrade = state.upgrade().filter(Upgrade::isReplicating);
    Invariants.require(upgrade.isPresent(), "replication does not end during a switch (U9)");
    return state.with(finishing(upgrade.orElseThrow(), revision, failure));
  }

  private static Upgrade finishing(Upgrade upgrade, Revision revision, Optional<String> failure) {
    return upgrade
        .with(new OnlineProgress(upgrade.switches(), failure))
        .in(Stage.FINISHING, revision);
  }

  private static Upgrade finished(Upgrade upgrade, Revision revision) {
    return upgrade.in(upgrade.isCommitted() ? Stage.COMPLETED : Stage.ABORTED, revision);
  }

  /**
   * Applies a promotion to the upgrade. The first promotion after a change of version orders a full
   * backup, because the existing backups are of the other version.
   */
  static DatabaseState promoted(DatabaseState state, Revision revision) {
    DatabaseState next =
        state
            .upgradeIn(Stage.SWITCHING)
            .map(upgrade ->
                BackupChange.startedOver(state, revision)
                    .with(
                        upgrade.in(
                            upgrade.online().isPresent() ? Stage.SYNCHRONIZING : Stage.FINISHING,
                            revision)))
            .orElse(state);
    return state
        .phase()
        .lastHolder()
        .map(holder -> servedBy(next, revision, holder.node()))
        .orElse(next);
  }

  /**
   * Ends an online upgrade when the new primary is not the node that was primary at the upgrade's
   * start (U7). The nodes' second servers, which run the other major version, may have changes that
   * the new primary lacks. The new primary also lacks the replication slots that feed those
   * servers.
   */
  static DatabaseState servedBy(DatabaseState state, Revision revision, NodeId primary) {
    return state
        .upgrade()
        .filter(upgrade -> upgrade.isReplicating() && !upgrade.source().equals(primary))
        .map(_ -> replicationEnded(state, revision, Optional.of(primary + " became the primary")))
        .orElse(state);
  }

  /** Ends an online or uncommitted upgrade when the cluster is recovered from one node (L9). */
  static DatabaseState forgotten(DatabaseState state, Revision revision) {
    Optional<String> why = Optional.of("the cluster was recovered from one node");
    return state
        .upgrade()
        .filter(upgrade -> upgrade.isUndecided() || upgrade.isReplicating())
        .map(upgrade ->
            upgrade.online().isPresent()
                ? finishing(upgrade, revision, why)
                : upgrade.in(Stage.ABORTED, revision))
        .map(state::with)
        .orElse(state);
  }

  private static Upgrade in(DatabaseState state, Stage stage) {
    Optional<Upgrade> upgrade = state.upgradeIn(stage);
    Invariants.require(upgrade.isPresent(), "the upgrade is in the stage " + stage);
    return upgrade.orElseThrow();
  }
}
