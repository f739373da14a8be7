package dev.regent.controller.role;

import dev.regent.controller.role.choice.Candidates;
import dev.regent.controller.role.choice.Reason;
import dev.regent.controller.role.choice.RoleDecision;
import dev.regent.controller.role.command.SiteRules;
import dev.regent.controller.role.view.RoleView;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.event.RevokeReason;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.report.ProblemCode;
import dev.regent.protocol.state.Phase;
import dev.regent.protocol.text.DurationFormat;
import java.time.Duration;
import java.util.Optional;

/**
 * Decides the steps from {@code SwitchoverStarted} to the revocation of the old primary or to an
 * abort (R3).
 */
final class SwitchoverDecision {

  private SwitchoverDecision() {}

  static RoleDecision decide(RoleView view, Phase.SwitchingOver switching) {
    Optional<NodeReport> primary = view.fresh(switching.holder());
    Optional<NodeReport.Stopped> stopped =
        primary.flatMap(NodeReport::stopped).filter(stop -> stop.token().equals(switching.token()));
    if (stopped.isPresent() && SiteRules.isElsewhere(view, switching.target())) {
      return SiteRules.handOver(
          view, new WalPosition(switching.timeline(), stopped.get().shutdownCheckpointEnd()));
    }
    // The abort waits for the primary's clean shutdown, because a revoked primary is killed.
    if (stopped.isPresent()
        && view.fresh(switching.target()).filter(NodeReport::announcesStop).isPresent()) {
      return new RoleDecision.Propose(
          new LedgerEvent.SwitchoverAborted(
              switching.target() + " is shutting down", Optional.empty()));
    }
    if (stopped.isPresent() && hasAll(view, switching, stopped.get())) {
      return new RoleDecision.Propose(
          new LedgerEvent.PrimaryRevoked(
              switching.token(), RevokeReason.SWITCHOVER, Optional.of(switching.target()), false));
    }
    Optional<String> failure = failure(view, switching, primary);
    Optional<Boolean> stillServing =
        primary.filter(report -> hasDeclined(view, report)).map(_ -> true);
    return failure.isPresent()
        ? new RoleDecision.Propose(new LedgerEvent.SwitchoverAborted(failure.get(), stillServing))
        : new RoleDecision.Hold(Reason.SWITCHING_OVER);
  }

  /**
   * Returns whether the primary has declined to stop and is still serving. A primary whose node is
   * shutting down does not count, because it is going to stop in any case.
   */
  static boolean hasDeclined(RoleView view, NodeReport primary) {
    return primary.isWritable()
        && primary.open()
        && !primary.announcesStop()
        && problem(view, primary)
            .filter(known -> ProblemCode.isDeclinedStop(known.code()))
            .isPresent();
  }

  private static Optional<NodeReport.Problem> problem(RoleView view, NodeReport primary) {
    return primary.problem().filter(known -> known.revision().equals(view.revision()));
  }

  /** Returns whether the target itself reports that it has flushed the shutdown checkpoint. */
  private static boolean hasAll(
      RoleView view, Phase.SwitchingOver switching, NodeReport.Stopped stopped) {
    return view.fresh(switching.target())
        .filter(Candidates::isFit)
        .map(report -> report.postgres().rank().lsn())
        .filter(lsn -> lsn.isAtLeast(stopped.shutdownCheckpointEnd()))
        .isPresent();
  }

  /**
   * Returns how long the primary has not been writable. The checkpoint before the shutdown does not
   * count, because the primary keeps serving during it.
   */
  private static Duration outage(RoleView view, Optional<NodeReport> primary) {
    if (primary.filter(NodeReport::isWritable).isPresent()) {
      return Duration.ZERO;
    }
    Duration phase = view.now().since(view.leaderMemory().phaseSince());
    return primary
        .flatMap(NodeReport::notWritableMillis)
        .map(Duration::ofMillis)
        .filter(stopped -> stopped.compareTo(phase) < 0)
        .orElse(phase);
  }

  /**
   * Returns why the switchover must be aborted. A target that has died causes an abort before the
   * time limit, because no node is serving in the meantime.
   */
  static Optional<String> failure(
      RoleView view, Phase.SwitchingOver switching, Optional<NodeReport> primary) {
    Optional<String> problem =
        primary
            .flatMap(report -> problem(view, report))
            .map(known -> known.code() + ": " + known.message());
    Duration bound = view.settings().timings().switchoverStopTimeout().multipliedBy(2);
    boolean overdue = outage(view, primary).compareTo(bound) > 0;
    if (problem.isEmpty()
        && !SiteRules.isElsewhere(view, switching.target())
        && view.fresh(switching.target()).isEmpty()) {
      return Optional.of(
          "no report from %s within %s"
              .formatted(switching.target(), DurationFormat.of(view.lease().patience())));
    }
    return problem.or(() ->
        overdue
            ? Optional.of("not finished within " + DurationFormat.of(bound))
            : Optional.empty());
  }
}
