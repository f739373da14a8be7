package dev.regent.controller.role;

import dev.regent.controller.role.choice.Candidates;
import dev.regent.controller.role.choice.FetchWait;
import dev.regent.controller.role.choice.Misreading;
import dev.regent.controller.role.choice.Reason;
import dev.regent.controller.role.choice.RequiredWal;
import dev.regent.controller.role.choice.RoleDecision;
import dev.regent.controller.role.choice.Succession;
import dev.regent.controller.role.view.LeaderMemory;
import dev.regent.controller.role.view.RoleView;
import dev.regent.controller.role.witness.WitnessView;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.event.GrantReason;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.state.Phase;
import dev.regent.protocol.upgrade.Upgrade;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Decides the steps from a revocation to the next grant. The leader waits until the old holder's
 * lease has ended, asks the standbys for reports, and chooses one of the candidates (S2).
 */
final class GrantDecision {
  private GrantDecision() {}

  static RoleDecision decide(RoleView view, Phase.Revoked revoked) {
    if (!revoked.fenced() && !view.areSlotsFree()) {
      return new RoleDecision.Hold(Reason.WAITING_FOR_SLOTS);
    }
    if (view.leaderMemory().round().isEmpty()) {
      return new RoleDecision.AskReports();
    }
    List<NodeReport> answers = answers(view, view.leaderMemory().round().get());
    if (view.state().isSwitchingToRestore()) {
      return RestoreDecision.grant(view, answers);
    }
    if (view.state().upgradeIn(Upgrade.Stage.SWITCHING).isPresent()) {
      return UpgradeDecision.grant(view, revoked, answers);
    }
    if (isWorthWaiting(view, revoked, answers)
        || UpgradeDecision.waitsForSource(view, revoked, answers)) {
      return new RoleDecision.Hold(Reason.WAITING_FOR_CANDIDATES);
    }
    return FetchWait.isWorthwhile(view, revoked, answers)
        ? new RoleDecision.Hold(Reason.WAITING_FOR_WITNESS_WAL)
        : choose(view, revoked, answers);
  }

  /**
   * Returns the reports that answer the leader's current request for reports, which it made after
   * the revocation. Only such a report promises that the node has disconnected its WAL receiver
   * (S2).
   */
  private static List<NodeReport> answers(RoleView view, LeaderMemory.ReportRound round) {
    return Succession.running(view).stream()
        .filter(report ->
            report
                .cut()
                .filter(cut ->
                    cut.request() == round.number() && cut.revision().equals(round.revision()))
                .isPresent())
        .toList();
  }

  /**
   * Returns whether a live node that might be a better candidate has yet to answer, or has yet to
   * fetch the WAL that the witness keeps.
   */
  private static boolean isWorthWaiting(
      RoleView view, Phase.Revoked revoked, List<NodeReport> answers) {
    LeaderMemory.ReportRound round = view.leaderMemory().round().orElseThrow();
    Duration waited = view.now().since(round.startedAt());
    boolean anyNode = view.state().mode() == ProtectionMode.PERFORMANCE || revoked.acceptDataLoss();
    return view.dataNodes().stream()
        .filter(node -> anyNode || view.state().sync().contains(node))
        .filter(node -> waited.compareTo(patience(view, revoked, node)) < 0)
        .flatMap(node -> view.fresh(node).stream())
        .filter(report -> Candidates.isFit(report) || isRestartingTarget(revoked, report))
        .anyMatch(report ->
            answers.stream().noneMatch(a -> a.session().equals(report.session()))
                || WitnessView.isFetching(view.state(), report));
  }

  /**
   * Returns whether the server of the requested target, the node that was named as the next
   * primary, is restarting. PostgreSQL 12 must restart to disconnect its WAL receiver, so the
   * node's answer is still to come.
   */
  private static boolean isRestartingTarget(Phase.Revoked revoked, NodeReport report) {
    return revoked.prefers(report.session().node())
        && switch (report.postgres().status()) {
          case DYING, STOPPED, STARTING -> true;
          case ABSENT, STANDBY, PRIMARY, STALLED, UNRESPONSIVE -> false;
        };
  }

  /**
   * Returns how long to wait for a node's answer. The requested target gets more time while it is
   * in contact, because otherwise the operator would have to change the primary a second time.
   */
  private static Duration patience(RoleView view, Phase.Revoked revoked, NodeId node) {
    boolean isChosen =
        revoked.prefers(node)
            && view.observations()
                .report(node)
                .filter(report -> report.isWithin(view.election().electionTimeout(), view.now()))
                .isPresent();
    return isChosen ? view.lease().patience() : view.settings().timings().candidateWait();
  }

  private static RoleDecision choose(
      RoleView view, Phase.Revoked revoked, List<NodeReport> answers) {
    List<NodeReport> candidates = candidates(view, revoked, answers);
    Optional<NodeReport> best = preferred(view, revoked, answers);
    if (best.isEmpty()
        && answers.stream().anyMatch(report -> WitnessView.isFetching(view.state(), report))) {
      return new RoleDecision.Hold(Reason.WAITING_FOR_WITNESS_WAL);
    }
    if (best.isEmpty()) {
      return new RoleDecision.Hold(whyNone(view, answers));
    }
    if (Misreading.awaitsHolder(view, revoked, best.get(), answers)
        || candidates.stream().allMatch(NodeReport::announcesStop)) {
      return new RoleDecision.Hold(Reason.WAITING_FOR_CANDIDATES);
    }
    NodeReport first = Misreading.orHolder(view, revoked, best.get(), candidates);
    NodeReport chosen = revoked.acceptDataLoss() ? first : orStaying(view, first, candidates);
    return new RoleDecision.Propose(
        new LedgerEvent.PrimaryGranted(
            chosen.session(),
            chosen.postgres().systemId().orElseThrow(),
            view.nextTimeline(),
            reason(view, revoked, chosen),
            Candidates.describe(answers, candidates),
            possiblyLost(view, revoked, chosen)));
  }

  /**
   * Replaces a node that is shutting down with a candidate that has as much WAL (R3). If the others
   * have less, the node is promoted, so that it can pass its WAL on and switch over before it
   * stops.
   */
  private static NodeReport orStaying(RoleView view, NodeReport node, List<NodeReport> candidates) {
    List<NodeReport> staying =
        candidates.stream()
            .filter(other -> node.announcesStop() && !other.announcesStop())
            .filter(other -> other.postgres().rank().compareTo(node.postgres().rank()) >= 0)
            .toList();
    return Candidates.best(view, staying).orElse(node);
  }

  private static Reason whyNone(RoleView view, List<NodeReport> answers) {
    if (view.state().mode() == ProtectionMode.PERFORMANCE && !answers.isEmpty()) {
      return Reason.CANDIDATES_LAG;
    }
    return !answers.isEmpty() && answers.stream().noneMatch(one -> RequiredWal.isOn(view, one))
        ? Reason.WAITING_FOR_ACKNOWLEDGED_WAL
        : Reason.WAITING_FOR_CANDIDATES;
  }

  /**
   * Returns the candidates (S2). If an operator has accepted data loss, every node that has
   * answered is a candidate (S3).
   */
  static List<NodeReport> candidates(
      RoleView view, Phase.Revoked revoked, List<NodeReport> answers) {
    return revoked.acceptDataLoss()
        ? answers
        : Succession.candidates(view, revoked.holder().node(), answers);
  }

  /**
   * Returns the requested target if it is a candidate and is not behind the best candidate, or if
   * data loss is accepted. Otherwise it returns the best candidate.
   */
  private static Optional<NodeReport> preferred(
      RoleView view, Phase.Revoked revoked, List<NodeReport> answers) {
    List<NodeReport> candidates = candidates(view, revoked, answers);
    Optional<NodeReport> best =
        withoutLoss(view, revoked, answers).or(() -> avoidingFailed(view, revoked, answers));
    Optional<NodeReport> wanted =
        candidates.stream()
            .filter(report -> revoked.prefers(report.session().node()))
            .filter(report ->
                revoked.acceptDataLoss()
                    || best.filter(
                            b -> report.postgres().rank().compareTo(b.postgres().rank()) >= 0)
                        .isPresent())
            .findFirst();
    return wanted.or(() -> best);
  }

  /**
   * If an operator has accepted data loss, returns the best successor that would lose nothing.
   * Accepting a loss only widens the choice, so such a successor is still preferred.
   */
  private static Optional<NodeReport> withoutLoss(
      RoleView view, Phase.Revoked revoked, List<NodeReport> answers) {
    List<NodeReport> others =
        answers.stream()
            .filter(report -> revoked.acceptDataLoss() && !isHolder(report, revoked))
            .toList();
    return Candidates.best(view, Succession.candidates(view, revoked.holder().node(), others));
  }

  /**
   * Selects the best candidate, avoiding a node whose promotion or server has just failed. Another
   * node is preferred only if it certainly has every write: either it would be a candidate even if
   * the failed node had not answered, or it is at least as far ahead as the failed node.
   *
   * <p>Without that condition, a write could be lost. Suppose that S = {b, c} and k = 1, and only b
   * has confirmed the last row. Node a dies, and b is granted but cannot be promoted. Both standbys
   * answer, so both are candidates, but c lacks the row.
   */
  private static Optional<NodeReport> avoidingFailed(
      RoleView view, Phase.Revoked revoked, List<NodeReport> answers) {
    List<NodeReport> candidates = candidates(view, revoked, answers);
    List<NodeReport> others =
        answers.stream().filter(report -> !isHolder(report, revoked)).toList();
    List<NodeReport> without = candidates(view, revoked, others);
    List<NodeReport> safe =
        candidates.stream()
            .filter(report -> !isHolder(report, revoked))
            .filter(report -> without.contains(report) || isNoLessFar(report, revoked, answers))
            .toList();
    // If every node lacks acknowledged WAL, the smallest loss matters more than a change of node.
    boolean isAnyWhole = candidates.stream().anyMatch(report -> RequiredWal.isOn(view, report));
    boolean avoids = hasFailed(view, revoked) && !safe.isEmpty() && isAnyWhole;
    return Candidates.best(view, RequiredWal.nearest(view, avoids ? safe : candidates));
  }

  /**
   * Returns whether the next grant should go to another node than the revoked holder, if possible.
   * That includes any holder that was granted but never promoted, whatever the reason for the
   * revocation, because it may be unable to promote.
   */
  private static boolean hasFailed(RoleView view, Phase.Revoked revoked) {
    boolean promoted =
        view.state()
            .lastPromoted()
            .filter(last -> last.token().equals(revoked.token()))
            .isPresent();
    return switch (revoked.reason()) {
      case PROMOTION_FAILED, POSTGRES_DOWN, POSTGRES_UNRESPONSIVE, POSTGRES_STALLED -> true;
      case OPERATOR, SWITCHOVER -> true;
      case SILENT, LEASE_LOST, SESSION_ENDED, SWITCHOVER_ABORTED, RESTORE, UPGRADE -> !promoted;
    };
  }

  private static boolean isHolder(NodeReport report, Phase.Revoked revoked) {
    return report.session().node().equals(revoked.holder().node());
  }

  private static boolean isNoLessFar(
      NodeReport report, Phase.Revoked revoked, List<NodeReport> answers) {
    return answers.stream()
        .filter(other -> isHolder(other, revoked))
        .allMatch(holder -> report.postgres().rank().compareTo(holder.postgres().rank()) >= 0);
  }

  private static GrantReason reason(RoleView view, Phase.Revoked revoked, NodeReport chosen) {
    if (revoked.acceptDataLoss()) {
      return GrantReason.DATA_LOSS_ACCEPTED;
    }
    if (revoked.prefers(chosen.session().node())) {
      return GrantReason.CHOSEN;
    }
    if (Candidates.isLastPromoted(view, chosen)) {
      return GrantReason.LAST_PROMOTED;
    }
    return view.state().isSynchronous() ? GrantReason.BEST_CANDIDATE : GrantReason.WITHIN_LAG;
  }

  private static long possiblyLost(RoleView view, Phase.Revoked revoked, NodeReport chosen) {
    boolean mayLose = revoked.acceptDataLoss() || !view.state().isSynchronous();
    return mayLose
        ? Math.max(Candidates.lag(view, chosen), RequiredWal.missingBytes(view, chosen))
        : 0;
  }
}
