package dev.regent.controller.role;

import dev.regent.controller.role.choice.Candidates;
import dev.regent.controller.role.choice.Reason;
import dev.regent.controller.role.choice.RoleDecision;
import dev.regent.controller.role.view.RoleView;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.event.GrantReason;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.event.RevokeReason;
import dev.regent.protocol.event.UpgradeEvent;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.report.ProblemCode;
import dev.regent.protocol.state.Phase;
import dev.regent.protocol.upgrade.Upgrade;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Decides the steps of an upgrade of PostgreSQL, until a node with the new version is granted the
 * primary role or the old version serves again (U2 to U5, U8).
 */
final class UpgradeDecision {
  private UpgradeDecision() {}

  /**
   * Decides the next step from the time when the primary begins to stop for the upgrade, until the
   * change of version is committed or aborted. No automatic failover happens during that time.
   */
  static RoleDecision decide(RoleView view, Upgrade upgrade) {
    return switch (view.state().phase()) {
      case Phase.SwitchingOver stopping -> whileStopping(view, upgrade, stopping);
      case Phase.Revoked revoked when revoked.reason() == RevokeReason.UPGRADE ->
          failure(view)
              .map(why -> abort(upgrade, why, false))
              .orElseGet(() -> advance(view, upgrade));
      case Phase _ -> abort(upgrade, "an operator forced a failover", false);
    };
  }

  private static RoleDecision whileStopping(
      RoleView view, Upgrade upgrade, Phase.SwitchingOver stopping) {
    if (FailoverDecision.lostHolder(view, stopping.token(), stopping.holder()).isPresent()) {
      return abort(upgrade, stopping.holder().node() + " lost its lease", false);
    }
    Optional<NodeReport> primary = view.fresh(stopping.holder());
    Optional<WalPosition> end =
        primary
            .flatMap(NodeReport::stopped)
            .filter(stop -> stop.token().equals(stopping.token()))
            .map(stop -> new WalPosition(stopping.timeline(), stop.shutdownCheckpointEnd()));
    // In an online upgrade, each data node also runs a server of the other major version, which
    // replicates the primary's changes. The primary reports its stop only when all of those servers
    // have all changes, so nothing remains to be checked (U8).
    if (end.isPresent() && upgrade.online().isPresent()) {
      return new RoleDecision.Propose(new UpgradeEvent.Committed());
    }
    if (end.isPresent() && allStandbysHave(view, stopping.holder().node(), end.get())) {
      return new RoleDecision.Propose(new UpgradeEvent.Sealed(end.get()));
    }
    boolean stillServing =
        primary.filter(one -> SwitchoverDecision.hasDeclined(view, one)).isPresent();
    return view.dataNodes().stream()
        .flatMap(node -> silence(view, node).stream())
        .findFirst()
        .or(() -> primary.flatMap(_ -> SwitchoverDecision.failure(view, stopping, primary)))
        .map(why -> abort(upgrade, why, stillServing))
        .orElseGet(() -> new RoleDecision.Hold(Reason.UPGRADING));
  }

  /**
   * Returns whether every standby has the WAL up to {@code end}. Each standby reuses its own data
   * files in the new version, which cannot replay the old version's WAL. A standby that lacked some
   * WAL would therefore stream normally after the upgrade, but would have wrong rows (U2).
   */
  private static boolean allStandbysHave(RoleView view, NodeId primary, WalPosition end) {
    return view.dataNodes().stream()
        .filter(node -> !node.equals(primary))
        .allMatch(node ->
            view.fresh(node)
                .filter(
                    report -> Candidates.isFit(report) && Candidates.isOurs(report, view.state()))
                .map(report -> report.postgres().rank())
                .filter(rank -> rank.timeline().equals(end.timeline()))
                .filter(rank -> rank.lsn().isAtLeast(end.lsn()))
                .isPresent());
  }

  private static RoleDecision advance(RoleView view, Upgrade upgrade) {
    boolean allDone =
        view.dataNodes().stream()
            .map(node -> view.fresh(node).flatMap(NodeReport::taskDone))
            .allMatch(Optional.of(upgrade.since())::equals);
    if (!allDone) {
      return new RoleDecision.Hold(Reason.UPGRADING);
    }
    return new RoleDecision.Propose(
        upgrade.stage() == Upgrade.Stage.CONVERTING
            ? new UpgradeEvent.Converted()
            : new UpgradeEvent.Committed());
  }

  private static Optional<String> failure(RoleView view) {
    return view.dataNodes().stream()
        .flatMap(node -> problem(view, node).or(() -> silence(view, node)).stream())
        .findFirst();
  }

  private static Optional<String> problem(RoleView view, NodeId node) {
    return view.fresh(node)
        .flatMap(NodeReport::problem)
        .filter(problem -> problem.revision().equals(view.revision()))
        .filter(
            problem -> !problem.retry() || problem.code().equals(ProblemCode.UPGRADE_FAILED.text()))
        .map(problem -> node + ": " + problem.message());
  }

  private static Optional<String> silence(RoleView view, NodeId node) {
    Duration leading = view.now().since(view.leaderMemory().leadingSince());
    return view.fresh(node).isEmpty() && leading.compareTo(view.lease().patience()) > 0
        ? Optional.of(node + " stopped reporting")
        : Optional.empty();
  }

  private static RoleDecision abort(Upgrade upgrade, String why, boolean stillServing) {
    return new RoleDecision.Propose(
        upgrade.online().isPresent()
            ? new UpgradeEvent.SwitchCanceled(why, stillServing)
            : new UpgradeEvent.Aborted(why, stillServing));
  }

  /**
   * Grants the primary role to a node that runs the major version to which the upgrade is
   * switching. Every such node has every write, because no write is acknowledged until the next
   * promotion is committed (U5).
   */
  static RoleDecision grant(RoleView view, Phase.Revoked revoked, List<NodeReport> answers) {
    List<NodeReport> eligible =
        answers.stream().filter(one -> view.state().tags(one.session().node()).mayLead()).toList();
    if (eligible.isEmpty() || isWorthWaiting(view, answers)) {
      return new RoleDecision.Hold(Reason.UPGRADING);
    }
    NodeId holder = revoked.holder().node();
    boolean keepsHolder = revoked.reason() == RevokeReason.UPGRADE;
    List<NodeReport> wanted =
        eligible.stream()
            .filter(one -> one.session().node().equals(holder) == keepsHolder)
            .toList();
    NodeReport chosen = Candidates.best(view, wanted.isEmpty() ? eligible : wanted).orElseThrow();
    return new RoleDecision.Propose(
        new LedgerEvent.PrimaryGranted(
            chosen.session(),
            chosen.postgres().systemId().orElseThrow(),
            view.nextTimeline(),
            GrantReason.BEST_CANDIDATE,
            Candidates.describe(answers, eligible),
            0));
  }

  /**
   * Returns whether the grant should wait for nodes whose servers are still starting. A standby
   * that is not running soon after the promotion would count as lost, and would have to leave S.
   */
  private static boolean isWorthWaiting(RoleView view, List<NodeReport> answers) {
    Duration waited = view.now().since(view.leaderMemory().phaseSince());
    return waited.compareTo(view.settings().timings().switchoverStopTimeout()) < 0
        && view.dataNodes().stream()
            .flatMap(node -> view.fresh(node).stream())
            .anyMatch(report -> report.problem().isEmpty() && !answers.contains(report));
  }

  /**
   * Returns whether the grant waits for the source of an online upgrade, which is the primary from
   * which the servers of the other major version replicate. After a switch to that version was
   * canceled, the source gets time to start again, because the promotion of any other node would
   * end the upgrade (U7).
   */
  static boolean waitsForSource(RoleView view, Phase.Revoked revoked, List<NodeReport> answers) {
    Duration waited = view.now().since(view.leaderMemory().phaseSince());
    return revoked.reason() == RevokeReason.SWITCHOVER_ABORTED
        && waited.compareTo(view.lease().patience()) < 0
        && view.state()
            .upgrade()
            .filter(Upgrade::isReplicating)
            .flatMap(upgrade -> view.fresh(upgrade.source()))
            .filter(report -> !answers.contains(report))
            .isPresent();
  }
}
