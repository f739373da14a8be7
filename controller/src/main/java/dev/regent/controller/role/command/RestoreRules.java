package dev.regent.controller.role.command;

import dev.regent.controller.role.command.CommandRules.Verdict;
import dev.regent.controller.role.operation.Admission;
import dev.regent.controller.role.operation.Advice;
import dev.regent.controller.role.view.RoleView;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.event.RestoreEvent;
import dev.regent.protocol.message.CommandResult.Kind;
import dev.regent.protocol.report.Mismatch;
import dev.regent.protocol.restore.Restore;
import dev.regent.protocol.restore.RestoreProgress;
import dev.regent.protocol.state.Phase;
import dev.regent.protocol.state.Promotion;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;

/**
 * Decides the commands of a restore, and the reports of the restoring node (B1, B2). That node
 * recovers a backup into a second data directory, the copy, which becomes the primary if the
 * operator accepts it.
 */
public final class RestoreRules {
  private RestoreRules() {}

  static Verdict decide(RoleView view, Command.OfRestore command) {
    if (view.state().backups().isEmpty() || view.state().lastPromoted().isEmpty()) {
      return conflict(
          view.state().backups().isEmpty()
              ? "there are no backups to restore; set them up with regent backup setup"
              : "this site has no primary of its own; restore at the active site");
    }
    if (!isQuiet(view)) {
      return CommandRules.conflict(view, "wait until the primary has changed");
    }
    Optional<Restore> current = view.state().restore();
    Verdict none = conflict("no restore is under way; start one with regent restore --to TIME");
    return switch (command) {
      case Command.StartRestore order ->
          current.flatMap(one -> obstacle(view, one, order)).orElseGet(() -> start(view, order));
      case Command.AcceptRestore order -> current.map(one -> accept(view, one, order)).orElse(none);
      case Command.DiscardRestore order ->
          current.map(one -> discard(view, one, order)).orElse(none);
      case Command.RecordRestore report ->
          current
              .filter(one -> one.since().equals(report.stage()))
              .map(one -> record(view, one, report.progress()))
              .orElseGet(() -> conflict("the restore has moved on"));
    };
  }

  /**
   * Refuses a second restore, with three exceptions. A failed restore may be replaced. So may a
   * restore that the operator has not accepted yet, if its node has stopped reporting. Finally, a
   * copy that has reached its recovery target may get a new target.
   */
  private static Optional<Verdict> obstacle(
      RoleView view, Restore current, Command.StartRestore order) {
    boolean isLost = view.fresh(current.node()).isEmpty();
    boolean isFree =
        switch (current.stage()) {
          case Restore.Failed _ -> true;
          case Restore.Ready _ -> isLost || order.node().stream().allMatch(current.node()::equals);
          case Restore.Restoring _ -> isLost;
          case Restore.Accepted _, Restore.Switching _, Restore.Abandoned _ -> false;
        };
    return isFree ? Optional.empty() : Optional.of(busy(view, current));
  }

  private static Verdict busy(RoleView view, Restore current) {
    return conflict(Admission.text(current, CommandRules.advice(view)));
  }

  private static Verdict start(RoleView view, Command.StartRestore order) {
    Promotion last = view.state().lastPromoted().orElseThrow();
    NodeId node = order.node().orElseGet(() -> defaultNode(view, last.node()));
    Optional<Verdict> unknown = CommandRules.unknownNode(view, node);
    if (unknown.isPresent()) {
      return unknown.get();
    }
    if (view.fresh(node).isEmpty()) {
      return CommandRules.refuse(Kind.UNFIT, node + " does not report; start its daemon first");
    }
    TimelineId timeline =
        order
            .timeline()
            .or(() -> view.state().restores().flatMap(all -> all.replacedAt(order.target())))
            .orElse(last.timeline());
    // If the restore only moves the recovery target of an existing copy, the copy's tablespaces
    // stay where they are.
    Optional<Restore> moved =
        view.state()
            .restore()
            .filter(one -> one.node().equals(node) && one.stage() instanceof Restore.Ready);
    var tablespaces = order.tablespaces().or(() -> moved.flatMap(Restore::tablespaces));
    return new Verdict.Do(
        new RestoreEvent.RestoreOrdered(node, order.target(), timeline, order.by(), tablespaces));
  }

  /**
   * Chooses the node for a restore. It prefers the node of the current restore, then one that may
   * become the primary and reads the data correctly (A5), and then a standby, which spares the
   * primary the load.
   */
  private static NodeId defaultNode(RoleView view, NodeId primary) {
    Optional<NodeId> before = view.state().restore().map(Restore::node);
    return view.dataNodes().stream()
        .filter(node -> view.fresh(node).isPresent())
        .min(
            Comparator.<NodeId, Boolean>comparing(node -> !before.equals(Optional.of(node)))
                .thenComparing(node -> !mayLead(view, node))
                .thenComparing(node -> view.fresh(node).filter(Mismatch::isLastResort).isPresent())
                .thenComparing(primary::equals))
        .orElse(primary);
  }

  private static Verdict accept(RoleView view, Restore current, Command.AcceptRestore order) {
    if (!(current.stage() instanceof Restore.Ready ready)) {
      return current.stage() instanceof Restore.Failed(String why)
          ? conflict("the restore has failed: " + why)
          : busy(view, current);
    }
    if (order.restore().filter(id -> !id.equals(current.id())).isPresent()) {
      return conflict(
          "the target has been moved to %s; check the copy again"
              .formatted(current.target().text()));
    }
    return unfit(view, current.node())
        .map(obstacle -> obstacle.why() + "; " + obstacle.advice())
        .or(() -> TaskRules.irreplaceable(view, current.node()))
        .map(why -> CommandRules.refuse(Kind.UNFIT, why))
        .orElseGet(() ->
            new Verdict.Do(
                new RestoreEvent.RestoreAccepted(ready.point(), view.nextTimeline(), order.by())));
  }

  /**
   * Why a copy cannot become the primary, and what to do about it. A failed restore records only
   * {@code why}, because the advice would soon be out of date.
   */
  private record Obstacle(String why, String advice) {}

  /** Returns why the copy on this node cannot become the primary now. */
  private static Optional<Obstacle> unfit(RoleView view, NodeId node) {
    if (view.state().site().isPresent()) {
      return Optional.of(
          new Obstacle(
              "a cluster with a second site cannot accept a restore",
              "copy the rows out of the copy"));
    }
    if (view.state().phase() instanceof Phase.Paused) {
      return Optional.of(
          new Obstacle("the cluster is paused", CommandRules.advice(view).resumeFirst()));
    }
    if (view.state().isLeaving(node)) {
      return Optional.of(new Obstacle(node + " is being removed", "restore on another node"));
    }
    if (!mayLead(view, node)) {
      return Optional.of(
          new Obstacle(
              node + " is excluded from promotion",
              "change that with " + Advice.include(node, view.state().tags(node))));
    }
    return view.fresh(node)
        .map(report ->
            report
                .promotionObstacle()
                .map(why ->
                    new Obstacle(node + " cannot be promoted: " + why, "correct that first")))
        .orElseGet(
            () -> Optional.of(new Obstacle(node + " does not report", "start its daemon first")));
  }

  private static boolean mayLead(RoleView view, NodeId node) {
    return view.state().tags(node).mayLead() && !view.state().isLeaving(node);
  }

  private static Verdict discard(RoleView view, Restore current, Command.DiscardRestore order) {
    return switch (current.stage()) {
      case Restore.Switching _ ->
          new Verdict.Do(new RestoreEvent.RestoreAbandoned(order.by() + " discarded it"));
      case Restore.Abandoned _ -> busy(view, current);
      case Restore.Restoring _, Restore.Ready _, Restore.Accepted _, Restore.Failed _ ->
          new Verdict.Do(new RestoreEvent.RestoreDiscarded(order.by()));
    };
  }

  private static Verdict record(RoleView view, Restore current, RestoreProgress progress) {
    Restore.Stage stage = current.stage();
    boolean isBeforeAccept = stage instanceof Restore.Restoring || stage instanceof Restore.Ready;
    return switch (progress) {
      case RestoreProgress.Paused paused when isBeforeAccept ->
          new Verdict.Do(new RestoreEvent.RestoreReady(paused));
      case RestoreProgress.Prepared prepared when stage instanceof Restore.Accepted accepted ->
          new Verdict.Do(prepared(view, current.node(), accepted, prepared));
      case RestoreProgress.Failed(String why) when !current.mayBeInPlace() ->
          new Verdict.Do(new RestoreEvent.RestoreFailed(why));
      case RestoreProgress.Paused _, RestoreProgress.Prepared _, RestoreProgress.Failed _ ->
          conflict("the report does not fit the stage of the restore");
    };
  }

  /**
   * Starts the switch to the copy, which has ended its recovery on the timeline that was reserved
   * when the operator accepted the restore. If a failover has reserved a higher timeline in the
   * meantime, the restore is accepted again instead, so that the copy first moves to a timeline
   * above that one.
   *
   * <p>Without that step, the copy's promotion would have to skip the number of the failover's
   * timeline. Regent makes PostgreSQL skip a number by giving it an empty history file, and that
   * file would be archived over the real one (B2).
   */
  private static LedgerEvent prepared(
      RoleView view, NodeId node, Restore.Accepted accepted, RestoreProgress.Prepared prepared) {
    Optional<Obstacle> unfit = unfit(view, node);
    if (unfit.isPresent()) {
      return new RestoreEvent.RestoreFailed(unfit.get().why());
    }
    return view.nextTimeline().equals(accepted.reserved().next())
        ? new RestoreEvent.RestoreSwitchStarted(prepared)
        : new RestoreEvent.RestoreAccepted(accepted.point(), view.nextTimeline(), accepted.by());
  }

  private static Verdict conflict(String why) {
    return CommandRules.refuse(Kind.CONFLICT, why);
  }

  /**
   * Returns whether a restore may add a ledger entry now, which it must not do if that would delay
   * a change of primary. It may if no such change is under way. It also may during a failover that
   * has found no candidate for two TTLs, because a restore may be the only way out of that
   * failover.
   */
  public static boolean isQuiet(RoleView view) {
    Duration waited = view.now().since(view.leaderMemory().phaseSince());
    return ScheduleRules.isSettled(view)
        || (view.state().phase() instanceof Phase.Revoked
            && waited.compareTo(view.ttl().multipliedBy(2)) > 0);
  }
}
