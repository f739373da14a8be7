package dev.regent.protocol.state;

import dev.regent.protocol.Invariants;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.SystemId;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.event.RevokeReason;
import dev.regent.protocol.upgrade.Upgrade;
import dev.regent.protocol.upgrade.Upgrade.Stage;
import dev.regent.protocol.upgrade.UpgradePlan;
import java.util.Optional;

/** How the events of an upgrade of PostgreSQL change the state (U1 to U5). */
final class UpgradeChange {
  private UpgradeChange() {}

  static DatabaseState changed(
      DatabaseState state, Revision revision, LedgerEvent.OfUpgrade event) {
    return switch (event) {
      case LedgerEvent.UpgradeStarted(var plan, var _) -> started(state, revision, plan);
      case LedgerEvent.UpgradeSealed _ -> sealed(state, revision);
      case LedgerEvent.UpgradeConverted() ->
          state.with(in(state, Stage.CONVERTING).in(Stage.LINKING, revision));
      case LedgerEvent.UpgradeCommitted() -> committed(state, revision);
      case LedgerEvent.UpgradeAborted abort -> aborted(state, revision, abort);
      case LedgerEvent.UpgradeFinished _ ->
          state.with(in(state, Stage.FINISHING).in(Stage.COMPLETED, revision));
    };
  }

  /** The primary stops as in a switchover, but to itself. */
  private static DatabaseState started(DatabaseState state, Revision revision, UpgradePlan plan) {
    Invariants.require(
        state.phase() instanceof Phase.Primary
            && state.upgrade().filter(Upgrade::isRunning).isEmpty(),
        "one upgrade at a time starts under a serving primary (U1)");
    Phase.Primary primary = (Phase.Primary) state.phase();
    NodeId source = primary.holder().node();
    SystemId previous = state.systemId().orElseThrow();
    return state
        .with(new Upgrade(revision, plan, previous, source, Stage.STOPPING, revision))
        .with(
            new Phase.SwitchingOver(
                primary.token(), primary.holder(), primary.timeline(), source, false));
  }

  /** Ends the primary's token. S and the last promotion stay, in case the upgrade is aborted. */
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
    Upgrade upgrade = in(state, Stage.LINKING);
    Invariants.require(state.phase() instanceof Phase.Revoked, "no old server has a token (U4)");
    return state.with(upgrade.in(Stage.SWITCHING, revision)).with(upgrade.plan().systemId());
  }

  private static DatabaseState aborted(
      DatabaseState state, Revision revision, LedgerEvent.UpgradeAborted abort) {
    Optional<Upgrade> upgrade = state.upgrade().filter(Upgrade::isReversible);
    Invariants.require(upgrade.isPresent(), "no upgrade is aborted after its commit (U4)");
    DatabaseState next = state.with(upgrade.orElseThrow().in(Stage.ABORTED, revision));
    return state.phase() instanceof Phase.SwitchingOver
        ? StateChange.apply(
            next,
            revision,
            new LedgerEvent.SwitchoverAborted(abort.why(), Optional.of(abort.stillServing())))
        : next;
  }

  /** The first promotion of the new version orders a full backup, because no older one fits it. */
  static DatabaseState promoted(DatabaseState state, Revision revision) {
    return state
        .upgradeIn(Stage.SWITCHING)
        .map(upgrade ->
            BackupChange.startedOver(state, revision).with(upgrade.in(Stage.FINISHING, revision)))
        .orElse(state);
  }

  /** Ends an uncommitted upgrade when the majority is lost (L9). */
  static DatabaseState forgotten(DatabaseState state, Revision revision) {
    return state
        .upgrade()
        .filter(Upgrade::isReversible)
        .map(upgrade -> state.with(upgrade.in(Stage.ABORTED, revision)))
        .orElse(state);
  }

  private static Upgrade in(DatabaseState state, Stage stage) {
    Optional<Upgrade> upgrade = state.upgradeIn(stage);
    Invariants.require(upgrade.isPresent(), "the upgrade is in the stage " + stage);
    return upgrade.orElseThrow();
  }
}
