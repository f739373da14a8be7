package dev.regent.controller.role.command;

import dev.regent.controller.role.choice.Candidates;
import dev.regent.controller.role.choice.Cascade;
import dev.regent.controller.role.choice.Misreading;
import dev.regent.controller.role.choice.Succession;
import dev.regent.controller.role.choice.UnattendedPrimary;
import dev.regent.controller.role.command.CommandRules.Verdict;
import dev.regent.controller.role.operation.Advice;
import dev.regent.controller.role.view.Backlog;
import dev.regent.controller.role.view.RoleView;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.Zone;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.message.CommandResult.Kind;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.report.PostgresView;
import dev.regent.protocol.state.Phase;
import dev.regent.protocol.text.DurationFormat;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Checks a command to switch over, and chooses its target (R3). */
public final class SwitchoverRules {
  /**
   * The largest replication lag that the target of a switchover may have (R3). A switchover waits
   * for its target to catch up, so one with a larger lag is refused at once.
   */
  public static final long MAX_SWITCHOVER_LAG_BYTES = 16L << 20;

  private SwitchoverRules() {}

  static Verdict decide(RoleView view, Command.Switchover switchover) {
    Phase.Primary primary = view.serving();
    if (UnattendedPrimary.isUnattended(view)) {
      return CommandRules.conflict(
          view,
          "the primary's daemon does not answer; start it"
              + CommandRules.advice(view).orFailover());
    }
    if (switchover
        .target()
        .flatMap(view.settings()::server)
        .filter(target -> SiteRules.isElsewhere(view, target.node()))
        .isPresent()) {
      return SiteRules.switchover(view, primary, switchover);
    }
    NodeId holder = primary.holder().node();
    return switchover
        .zone()
        .map(zone -> toZone(view, switchover, zone, holder))
        .orElseGet(() -> switchover(view, switchover, holder));
  }

  private static Verdict toZone(RoleView view, Command.Switchover order, Zone zone, NodeId holder) {
    List<NodeId> there =
        view.dataNodes().stream()
            .filter(node -> view.state().zone(node).equals(Optional.of(zone)))
            .toList();
    if (there.isEmpty()) {
      return CommandRules.refuse(
          Kind.UNKNOWN, "no data node is in zone %s; %s".formatted(zone, zones(view)));
    }
    if (there.contains(holder)) {
      return CommandRules.refuse(
          Kind.CONFLICT, "the primary %s is in zone %s already".formatted(holder, zone));
    }
    Optional<NodeId> target = fittest(view, holder, there);
    return target.isPresent()
        ? switchover(
            view, new Command.Switchover(target, order.immediateOnBound(), order.by()), holder)
        : CommandRules.refuse(
            Kind.UNFIT,
            "no standby in zone %s can be promoted now; %s"
                .formatted(zone, obstacle(view, holder, there)));
  }

  /** Lists the existing zones, for the refusal of a command that names an unknown zone. */
  static String zones(RoleView view) {
    return view.state().zones().isEmpty()
        ? "no node has a zone"
        : "the zones are " + view.state().zones();
  }

  /**
   * Returns why the first unfit one of these standbys cannot be the target. A refusal is too short
   * to give the reason for every standby.
   */
  static String obstacle(RoleView view, NodeId holder, List<NodeId> standbys) {
    return standbys.stream()
        .flatMap(node ->
            unfit(view, node, holder).map(why -> "as for %s, %s".formatted(node, why)).stream())
        .findFirst()
        .orElse("no other data node remains");
  }

  private static Verdict switchover(RoleView view, Command.Switchover switchover, NodeId holder) {
    Optional<NodeId> target =
        switchover.target().or(() -> fittest(view, holder)).or(() -> onlyByForce(view, holder));
    if (target.isEmpty()) {
      return CommandRules.refuse(
          Kind.UNFIT, "no standby can be promoted now; regent status shows why");
    }
    Optional<Verdict> unknown = CommandRules.unknownNode(view, target.get());
    if (unknown.isPresent()) {
      return unknown.get();
    }
    if (target.get().equals(holder)) {
      return CommandRules.refuse(Kind.CONFLICT, target.get() + " is the primary already");
    }
    if (isShortOfAnswers(view, holder)) {
      return CommandRules.refuse(
          Kind.UNFIT,
          "a promotion needs %d of the standbys %s, and fewer are healthy; see regent status"
              .formatted(view.state().sync().answersNeeded(), view.state().sync().members()));
    }
    Optional<String> unfit = unfit(view, target.get(), holder);
    return unfit
        .map(why -> why + force(view, target.get(), holder))
        .map(why ->
            CommandRules.refuse(Kind.UNFIT, "cannot switch over to " + target.get() + ": " + why))
        .orElseGet(() ->
            new Verdict.Do(
                new LedgerEvent.SwitchoverStarted(
                    target.get(), switchover.immediateOnBound(), switchover.by())));
  }

  /** Returns a standby that is ready but could misread the data, so that the refusal names it. */
  private static Optional<NodeId> onlyByForce(RoleView view, NodeId holder) {
    return view.dataNodes().stream()
        .filter(node -> !node.equals(holder) && unavailable(view, node, holder).isEmpty())
        .findFirst();
  }

  /** Advises how to force the change, if the target is refused only by A5. */
  private static String force(RoleView view, NodeId target, NodeId holder) {
    return unavailable(view, target, holder).isEmpty()
        ? "; correct that" + CommandRules.advice(view).orFailoverTo(target)
        : "";
  }

  /**
   * Returns whether too few synchronous standbys report for a successor to be chosen (S2). A
   * switchover would then stop the primary without being able to promote the target.
   */
  private static boolean isShortOfAnswers(RoleView view, NodeId holder) {
    return view.state().mode() != ProtectionMode.PERFORMANCE
        && !view.state().sync().isAlone()
        && !Succession.isPossible(view, holder);
  }

  /** Returns whether a standby could take over, if no other operation were in the way. */
  static boolean hasTarget(RoleView view, NodeId holder) {
    return fittest(view, holder).isPresent() && !isShortOfAnswers(view, holder);
  }

  /** Returns the best target of a switchover, if any standby is ready for one. */
  public static Optional<NodeId> fittest(RoleView view, NodeId holder) {
    return fittest(view, holder, view.dataNodes());
  }

  /** Returns the best target among the given nodes. */
  public static Optional<NodeId> fittest(RoleView view, NodeId holder, List<NodeId> nodes) {
    List<NodeReport> fit =
        Misreading.avoided(
            nodes.stream()
                .filter(node -> !node.equals(holder) && unfit(view, node, holder).isEmpty())
                .flatMap(node -> view.fresh(node).stream())
                .toList());
    List<NodeReport> undrained =
        fit.stream().filter(report -> !view.state().isDrained(report.session().node())).toList();
    return Candidates.bestTarget(view, undrained.isEmpty() ? fit : undrained)
        .map(report -> report.session().node());
  }

  private static Optional<String> unfit(RoleView view, NodeId target, NodeId holder) {
    return unavailable(view, target, holder)
        .or(() -> view.fresh(target).flatMap(report -> Misreading.obstacle(view, report)));
  }

  private static Optional<String> unavailable(RoleView view, NodeId target, NodeId holder) {
    if (!view.state().tags(target).mayLead()) {
      return Optional.of(
          "it is excluded from promotion (never-primary, delay or maintenance); change that with "
              + Advice.include(target, view.state().tags(target)));
    }
    if (view.state().isDrained(target) && !view.isPrimaryStopping()) {
      return Optional.of("it is drained; end that with regent undrain --node " + target);
    }
    Optional<NodeId> through = Cascade.through(view.state(), holder, target);
    if (through.isPresent()) {
      return Optional.of(
          "it is a cascading standby of %s and may lack recent writes; first run regent set-node"
                  .formatted(through.get())
              + " --node %s --follows primary".formatted(target));
    }
    return view.fresh(target)
        .map(report -> unready(view, report, holder))
        .orElseGet(() ->
            Optional.of("no report from it within " + DurationFormat.of(view.lease().patience())));
  }

  /**
   * Returns why a standby cannot take over at the moment, although its configuration allows it to.
   */
  private static Optional<String> unready(RoleView view, NodeReport report, NodeId holder) {
    NodeId target = report.session().node();
    Optional<String> unable = unable(view, report);
    if (unable.isPresent()) {
      return unable;
    }
    boolean counted =
        view.state().mode() == ProtectionMode.PERFORMANCE || view.state().sync().contains(target);
    if (!counted) {
      return Optional.of(
          "it is not in the synchronous set, so it may lack acknowledged writes; wait until status"
              + " shows it redundant");
    }
    boolean stuck =
        view.leaderMemory().health(target).filter(health -> !health.isConfirming()).isPresent();
    if (stuck) {
      return Optional.of("it does not confirm WAL at the moment (frozen, cut off or overloaded)");
    }
    long lag = view.fresh(holder).map(primary -> lag(primary.postgres(), report)).orElse(0L);
    return lag > MAX_SWITCHOVER_LAG_BYTES
        ? Optional.of("it is " + lag + " bytes behind; the limit is " + MAX_SWITCHOVER_LAG_BYTES)
        : slow(view, report);
  }

  /**
   * Returns why the target cannot be promoted according to its own report, if there is a reason.
   */
  private static Optional<String> unable(RoleView view, NodeReport target) {
    if (target.announcesStop()) {
      return Optional.of("it is shutting down");
    }
    return Candidates.isFit(target)
        ? target.promotionObstacle().or(() -> Candidates.impairment(view, target))
        : Optional.of("its PostgreSQL is " + target.postgres().status());
  }

  /** Refuses a target with a long replay backlog, because writes stop until it is replayed. */
  private static Optional<String> slow(RoleView view, NodeReport target) {
    if (Backlog.standsStill(target)) {
      return Optional.of(
          "it has %s; cancel the query that blocks replay, or resume replay with"
                  .formatted(Backlog.text(target))
              + " pg_wal_replay_resume() if it is paused");
    }
    Duration bound = view.settings().timings().switchoverStopTimeout();
    return Backlog.takesAtMost(bound, target)
        ? Optional.empty()
        : Optional.of(
            "it has %s; at most %s is accepted, so wait until status shows less"
                .formatted(Backlog.text(target), Backlog.spoken(bound)));
  }

  /**
   * Returns the target's lag in bytes. The target's own report can be up to one heartbeat interval
   * older than the primary's, so the flush position that the primary sees for the target is used if
   * it is higher.
   */
  private static long lag(PostgresView primary, NodeReport target) {
    Lsn reached =
        primary.walSenders().stream()
            .filter(sender -> sender.node().equals(target.session().node()))
            .map(PostgresView.WalSender::flushed)
            .reduce(target.postgres().rank().lsn(), Lsn::max);
    return primary.flushed().lsn().bytesSince(reached);
  }
}
