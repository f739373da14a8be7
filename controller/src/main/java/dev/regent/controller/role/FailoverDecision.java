package dev.regent.controller.role;

import dev.regent.config.settings.timing.RoleTimings;
import dev.regent.controller.role.choice.FirstGrant;
import dev.regent.controller.role.choice.Misreading;
import dev.regent.controller.role.choice.PauseDecision;
import dev.regent.controller.role.choice.Reason;
import dev.regent.controller.role.choice.RoleDecision;
import dev.regent.controller.role.choice.Succession;
import dev.regent.controller.role.choice.UnattendedPrimary;
import dev.regent.controller.role.command.DrainRules;
import dev.regent.controller.role.command.SiteRules;
import dev.regent.controller.role.sync.SyncDecision;
import dev.regent.controller.role.view.RoleView;
import dev.regent.protocol.Member;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.NodeTask;
import dev.regent.protocol.Session;
import dev.regent.protocol.Token;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.event.RevokeReason;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.state.Phase;
import dev.regent.protocol.upgrade.Upgrade;
import java.time.Duration;
import java.util.Optional;

/**
 * Decides what the leader does next, according to the phase of the database. Start reading this
 * package here.
 *
 * <p>The steps of a failover are: suspect the primary, revoke it, wait for its lease to end, ask
 * the candidates, grant, promote, and admit clients.
 */
public final class FailoverDecision {
  private FailoverDecision() {}

  /** Returns the single next decision for this view. */
  public static RoleDecision decide(RoleView view) {
    return view.state()
        .upgrade()
        .filter(Upgrade::isUndecided)
        .map(upgrade -> UpgradeDecision.decide(view, upgrade))
        .or(() -> RestoreDecision.giveUp(view))
        .orElseGet(() -> byPhase(view));
  }

  private static RoleDecision byPhase(RoleView view) {
    return switch (view.state().phase()) {
      case Phase.Vacant vacant -> FirstGrant.decide(view);
      case Phase.Bootstrapping bootstrapping -> FirstGrant.bootstrapped(view, bootstrapping.node());
      case Phase.Granted granted -> whileGranted(view, granted);
      case Phase.Primary primary -> whilePrimary(view, primary);
      case Phase.SwitchingOver switching -> whileSwitching(view, switching);
      case Phase.Revoked revoked -> GrantDecision.decide(view, revoked);
      case Phase.Standby _ -> SiteRules.whileStandby(view);
      case Phase.Paused paused -> new RoleDecision.Hold(Reason.PAUSED);
      case Phase.Resuming resuming -> PauseDecision.whileResuming(view, resuming);
    };
  }

  private static RoleDecision whileGranted(RoleView view, Phase.Granted granted) {
    Optional<RevokeReason> lost =
        lostHolder(view, granted.token(), granted.holder())
            .or(() -> firstRestartEnded(view, granted));
    return lost.map(reason -> revoke(granted.token(), reason))
        .orElseGet(() -> PromotionDecision.decide(view, granted));
  }

  private static RoleDecision whileSwitching(RoleView view, Phase.SwitchingOver switching) {
    Optional<RevokeReason> lost = lostHolder(view, switching.token(), switching.holder());
    if (lost.isPresent()) {
      return new RoleDecision.Propose(
          new LedgerEvent.PrimaryRevoked(
              switching.token(), lost.get(), Optional.of(switching.target()), false));
    }
    return SwitchoverDecision.decide(view, switching);
  }

  private static RoleDecision whilePrimary(RoleView view, Phase.Primary primary) {
    Optional<RevokeReason> lost = lostHolder(view, primary.token(), primary.holder());
    if (lost.isPresent()) {
      return revoke(primary.token(), lost.get());
    }
    Optional<RevokeReason> down =
        view.fresh(primary.holder()).flatMap(FailoverDecision::notWritable);
    if (down.isPresent()) {
      return replaceOrRestart(view, primary, down.get());
    }
    return DrainRules.handOver(view, primary.holder().node())
        .orElseGet(() -> SyncDecision.decide(view, primary));
  }

  /**
   * Returns why the holder can no longer serve under this token, regardless of PostgreSQL's state.
   *
   * <p>Three things count: a majority of the voters has stopped receiving its lease renewals, its
   * own node reports that its session or its lease has ended, or its daemon has been absent for a
   * long time (R1, G6). It is not enough that the leader cannot reach the holder.
   */
  static Optional<RevokeReason> lostHolder(RoleView view, Token token, Session holder) {
    Optional<NodeReport> report = view.fresh(holder.node());
    boolean succeeded =
        report.filter(current -> current.session().compareTo(holder) > 0).isPresent();
    if (succeeded) {
      return Optional.of(RevokeReason.SESSION_ENDED);
    }
    boolean dead =
        view.fresh(holder)
            .flatMap(NodeReport::dead)
            .filter(ended -> ended.compareTo(token) >= 0)
            .isPresent();
    if (dead) {
      return Optional.of(RevokeReason.LEASE_LOST);
    }
    return view.isSilent(token) || UnattendedPrimary.isOverdue(view, holder.node())
        ? Optional.of(RevokeReason.SILENT)
        : Optional.empty();
  }

  /** Returns the reason if the primary's agent reports that PostgreSQL is not writable (R1, R5). */
  private static Optional<RevokeReason> notWritable(NodeReport report) {
    return switch (report.postgres().status()) {
      // A postmaster that does not answer yet is not known to be down. If it does not become
      // writable in time, the holder itself stops renewing the lease.
      case PRIMARY, STARTING -> Optional.empty();
      case STALLED -> Optional.of(RevokeReason.POSTGRES_STALLED);
      case UNRESPONSIVE -> Optional.of(RevokeReason.POSTGRES_UNRESPONSIVE);
      case ABSENT, STOPPED, DYING, STANDBY -> Optional.of(RevokeReason.POSTGRES_DOWN);
    };
  }

  /**
   * Returns a reason to revoke if a restart in place, in which the primary keeps its lease while
   * its PostgreSQL restarts, has taken longer than the setting {@code restart-first} allows, and a
   * standby can take over (R5). If that setting is zero, this limit does not apply.
   */
  private static Optional<RevokeReason> firstRestartEnded(RoleView view, Phase.Granted granted) {
    Duration first = view.settings().timings().restartFirst();
    boolean over =
        granted.inPlace()
            && first.isPositive()
            && view.now().since(view.leaderMemory().phaseSince()).compareTo(first) > 0;
    NodeId holder = granted.holder().node();
    return over && Succession.isPossible(view, holder) && !Misreading.keepsHolder(view, holder)
        ? Optional.of(RevokeReason.POSTGRES_DOWN)
        : Optional.empty();
  }

  /**
   * Chooses between a failover and a restart in place (R5). The leader fails over immediately if a
   * standby can take over. It restarts a stopped server instead if an operator has ordered that or
   * has just ended a pause, if a setting prefers it, if every eligible standby has a full disk or
   * damaged data and the primary does not, or if every eligible standby would need longer for its
   * replay than a restart may take. It restarts a stopped or hung server if every eligible standby
   * could misread the data (A5).
   *
   * <p>If no standby can take over, the server is restarted immediately, unless its disk has
   * stalled. A restart would wait for the same disk, and would end the server's sessions.
   */
  private static RoleDecision replaceOrRestart(
      RoleView view, Phase.Primary primary, RevokeReason reason) {
    NodeId holder = primary.holder().node();
    RoleTimings timings = view.settings().timings();
    boolean restartFirst =
        reason == RevokeReason.POSTGRES_DOWN
            && (timings.restartFirst().isPositive()
                || isOrderedToRestart(view, holder)
                || view.entry().event() instanceof LedgerEvent.Resumed
                || Succession.isForTheWorse(view, holder)
                || !Succession.isPossibleWithin(view, holder, timings.restartDeadline()));
    boolean stays = reason != RevokeReason.POSTGRES_STALLED && Misreading.keepsHolder(view, holder);
    boolean replaceable = !restartFirst && !stays && Succession.isPossible(view, holder);
    if (replaceable) {
      return revoke(primary.token(), reason);
    }
    return reason == RevokeReason.POSTGRES_STALLED
        ? SyncDecision.decide(view, primary)
        : new RoleDecision.Propose(new LedgerEvent.RestartPlanned(view.nextTimeline()));
  }

  private static boolean isOrderedToRestart(RoleView view, NodeId node) {
    return view.state()
        .member(node)
        .flatMap(Member::task)
        .filter(task -> task.kind() == NodeTask.Kind.RESTART)
        .isPresent();
  }

  static RoleDecision revoke(Token token, RevokeReason reason) {
    return new RoleDecision.Propose(
        new LedgerEvent.PrimaryRevoked(token, reason, Optional.empty(), false));
  }
}
