package dev.regent.controller.role;

import dev.regent.controller.role.choice.Candidates;
import dev.regent.controller.role.choice.Reason;
import dev.regent.controller.role.choice.RequiredWal;
import dev.regent.controller.role.choice.RoleDecision;
import dev.regent.controller.role.view.Backlog;
import dev.regent.controller.role.view.RoleView;
import dev.regent.controller.role.witness.WitnessView;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.SyncSet;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.event.RevokeReason;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.state.Phase;
import dev.regent.protocol.upgrade.Upgrade;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Decides the steps from a grant to the {@code Promoted} event (S4, S5). */
final class PromotionDecision {
  private PromotionDecision() {}

  static RoleDecision decide(RoleView view, Phase.Granted granted) {
    Optional<NodeReport> report = view.fresh(granted.holder());
    Optional<NodeReport.Promoted> promoted =
        report
            .flatMap(NodeReport::promoted)
            .filter(done -> done.token().equals(granted.token()))
            .filter(done -> !granted.inPlace() || isNew(view, done));
    if (promoted.isPresent()) {
      return accept(view, granted, report.orElseThrow(), promoted.get());
    }
    // If the granted node reports that it must not be promoted, prefer the last promoted node. A
    // pre-promote hook may refuse every standby in turn, but it does not run when the last promoted
    // node takes over again.
    Optional<NodeId> instead =
        report
            .flatMap(NodeReport::problem)
            .filter(
                problem -> problem.revision().equals(view.revision()) && problem.barsPromotion())
            .flatMap(_ -> lastPromoted(view, granted))
            .map(back -> back.session().node());
    if (instead.isPresent()) {
      return new RoleDecision.Propose(
          new LedgerEvent.PrimaryRevoked(
              granted.token(), RevokeReason.PROMOTION_FAILED, instead, false));
    }
    boolean failed =
        report
            .flatMap(NodeReport::problem)
            .filter(problem -> problem.revision().equals(view.revision()) && !problem.retry())
            .isPresent();
    return failed || isOvertaken(view, granted)
        ? FailoverDecision.revoke(granted.token(), RevokeReason.PROMOTION_FAILED)
        : new RoleDecision.Hold(Reason.PROMOTING);
  }

  /**
   * Returns whether the last promoted node would serve sooner than the granted one. That is so if
   * the last promoted node is running again, has at least as much WAL as the granted node and
   * little to replay, and the granted node's replay would take longer than another grant. A
   * replaying server is not writable, so its grant can be revoked at once, and it keeps replaying.
   */
  private static boolean isOvertaken(RoleView view, Phase.Granted granted) {
    Duration another = view.lease().patience().multipliedBy(2);
    Optional<NodeReport> holder =
        view.fresh(granted.holder())
            .filter(report -> report.postgres().status() == PostgresStatus.STANDBY)
            .filter(report -> !Backlog.takesAtMost(another, report));
    return holder.isPresent()
        && lastPromoted(view, granted)
            .filter(report -> report.postgres().unreplayed() <= Backlog.MUCH_BYTES)
            .filter(back -> rank(back).compareTo(rank(holder.get())) >= 0)
            .isPresent();
  }

  /** Returns the last promoted node's report, if that is another node and a candidate. */
  private static Optional<NodeReport> lastPromoted(RoleView view, Phase.Granted granted) {
    return view.state()
        .lastPromoted()
        .filter(last -> !last.node().equals(granted.holder().node()))
        .flatMap(last -> view.fresh(last.node()))
        .filter(report -> Candidates.isFit(report) && Candidates.isOurs(report, view.state()))
        .filter(report -> Candidates.isLastPromoted(view, report));
  }

  private static WalPosition rank(NodeReport report) {
    return report.postgres().rank();
  }

  /**
   * Returns whether the report shows a new promotion. A primary that restarts without giving up its
   * lease starts in recovery and is promoted again under the same token, so the previous promotion
   * under that token must not count.
   */
  private static boolean isNew(RoleView view, NodeReport.Promoted done) {
    return view.state()
        .lastPromoted()
        .filter(last -> last.timeline().equals(done.timeline()))
        .isEmpty();
  }

  /**
   * Commits the promotion. It is revoked instead if it is not on the granted timeline (S5), or if
   * the server lacks acknowledged WAL (A1). That WAL is checked here too, because a restart in
   * place has no report before it, and a volume can be replaced after a grant.
   */
  private static RoleDecision accept(
      RoleView view, Phase.Granted granted, NodeReport report, NodeReport.Promoted promoted) {
    boolean hasWal = granted.lossAccepted().isPresent() || RequiredWal.isOn(view, report, promoted);
    if (!promoted.timeline().equals(granted.timeline()) || !hasWal) {
      return FailoverDecision.revoke(granted.token(), RevokeReason.PROMOTION_FAILED);
    }
    return new RoleDecision.Propose(
        new LedgerEvent.Promoted(
            granted.token(),
            promoted.timeline(),
            promoted.endOfRecovery(),
            syncAfter(view, granted.holder().node())));
  }

  /**
   * Returns the synchronous set after a promotion (S4). It is the old S without the new primary and
   * with k - 1, or unchanged if the new primary was not in S. If too few members are available and
   * the mode lets the primary continue alone, k is 0. It is also 0 if a restored backup is
   * promoted, or if the witness is in S and the primary's node or major version changes.
   */
  static SyncSet syncAfter(RoleView view, NodeId primary) {
    if (view.state().isSwitchingToRestore()) {
      // The new primary was restored from a backup, and no standby has that history yet (B5).
      return SyncSet.ALONE;
    }
    if (view.state().countedWitness().isPresent() && !continuesHistory(view, primary)) {
      // The witness's WAL comes from the previous primary, so it may lack commits that only the new
      // primary has (N8, N11).
      return SyncSet.ALONE;
    }
    SyncSet next = view.state().sync().without(List.of(primary));
    long there =
        next.members().stream()
            .flatMap(node -> view.fresh(node).stream())
            .filter(Candidates::isFit)
            .count();
    there += WitnessView.of(view).filter(WitnessView::canAnswer).isPresent() ? 1 : 0;
    boolean mayGoAlone = view.state().mode() != ProtectionMode.PROTECTION;
    return mayGoAlone && there < next.confirmations() ? SyncSet.ALONE : next;
  }

  private static boolean continuesHistory(RoleView view, NodeId primary) {
    return view.state().isLastPromoted(primary)
        && view.state().upgradeIn(Upgrade.Stage.SWITCHING).isEmpty();
  }
}
