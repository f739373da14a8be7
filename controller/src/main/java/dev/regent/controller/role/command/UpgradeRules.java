package dev.regent.controller.role.command;

import dev.regent.controller.role.choice.Candidates;
import dev.regent.controller.role.command.CommandRules.Verdict;
import dev.regent.controller.role.view.RoleView;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.NodeTags;
import dev.regent.protocol.command.MajorUpgradeCommand;
import dev.regent.protocol.event.UpgradeEvent;
import dev.regent.protocol.message.CommandResult.Kind;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.report.PostgresView;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.state.UpgradeChange;
import dev.regent.protocol.upgrade.Upgrade;
import dev.regent.protocol.upgrade.UpgradePlan;
import java.util.Optional;

/** Decides the commands of an upgrade of PostgreSQL (U1). */
final class UpgradeRules {
  private UpgradeRules() {}

  static Verdict decide(RoleView view, MajorUpgradeCommand command) {
    Optional<Upgrade> running = view.state().upgrade().filter(Upgrade::isRunning);
    if (isStuck(view)) {
      return whileStuck(running.orElseThrow(), command);
    }
    return switch (command) {
      case MajorUpgradeCommand.StartUpgrade(var plan, String by) ->
          start(view, plan, new UpgradeEvent.Started(plan, by));
      case MajorUpgradeCommand.StartOnlineUpgrade(var plan, String by) ->
          start(view, plan, new UpgradeEvent.StartedOnline(plan, by));
      case MajorUpgradeCommand.SwitchUpgrade order -> OnlineUpgradeRules.startSwitch(view, order);
      case MajorUpgradeCommand.KeepUpgrade(String by) -> OnlineUpgradeRules.keep(view, by);
      case MajorUpgradeCommand.ReportUpgrade report -> OnlineUpgradeRules.reported(view, report);
      case MajorUpgradeCommand.AbortUpgrade(String by) ->
          running
              .map(one ->
                  one.online().isPresent() ? OnlineUpgradeRules.abort(view, by) : abort(one, by))
              .orElseGet(() -> conflict("no upgrade of PostgreSQL is under way"));
      case MajorUpgradeCommand.FinishUpgrade finish ->
          view.state()
              .upgradeIn(Upgrade.Stage.FINISHING)
              .filter(one -> one.id().equals(finish.upgrade()))
              .map(_ -> ScheduleRules.whenSettled(view, new UpgradeEvent.Finished(finish.report())))
              .orElseGet(() -> conflict("that upgrade is not waiting to be finished"));
    };
  }

  private static boolean isStuck(RoleView view) {
    return UpgradeChange.canUndoSwitch(view.state())
        && view.dataNodes().stream()
            .anyMatch(node -> view.fresh(node).flatMap(NodeReport::problem).isPresent());
  }

  /**
   * Decides a command after the switch to the other major version has failed. The only accepted
   * command is the one that undoes the switch and ends the upgrade: {@code --abort} after a switch
   * to the new version, or {@code --finish} after a switch back to the old one.
   */
  private static Verdict whileStuck(Upgrade upgrade, MajorUpgradeCommand command) {
    String why = "PostgreSQL %d has failed to take over".formatted(upgrade.activeVersion());
    boolean undoes =
        upgrade.isCommitted()
            ? command instanceof MajorUpgradeCommand.AbortUpgrade
            : command instanceof MajorUpgradeCommand.KeepUpgrade;
    return undoes
        ? new Verdict.Do(
            new UpgradeEvent.Aborted(
                "%s, and %s undid the switch".formatted(why, command.by()), false))
        : conflict(
            ("%s; fix the problem that regent status shows, or return to %d with regent"
                    + " upgrade-postgres %s")
                .formatted(
                    why,
                    upgrade.inactiveVersion(),
                    upgrade.isCommitted() ? "--abort" : "--finish"));
  }

  private static Verdict abort(Upgrade running, String by) {
    return running.isUndecided()
        ? new Verdict.Do(new UpgradeEvent.Aborted(by + " aborted it", false))
        : conflict("the upgrade has passed its point of no return, so it cannot be aborted");
  }

  private static Verdict start(RoleView view, UpgradePlan plan, UpgradeEvent event) {
    if (plan.to() <= plan.from()) {
      return CommandRules.refuse(
          Kind.INVALID,
          "PostgreSQL %d is not newer than %d, and pg_upgrade cannot downgrade"
              .formatted(plan.to(), plan.from()));
    }
    return obstacle(view.state(), plan)
        .map(UpgradeRules::conflict)
        .orElseGet(() -> whenAllAreFit(view, event));
  }

  /** Proposes the event if the primary is writable and every standby is streaming. */
  static Verdict whenAllAreFit(RoleView view, UpgradeEvent event) {
    Optional<NodeReport> source =
        view.fresh(view.serving().holder()).filter(NodeReport::isWritable);
    return source
        .map(report -> unfitNode(view, report))
        .orElseGet(() -> Optional.of("the primary is not writable; see regent status"))
        .map(why -> CommandRules.refuse(Kind.UNFIT, why))
        .orElseGet(() -> new Verdict.Do(event));
  }

  private static Optional<String> obstacle(DatabaseState state, UpgradePlan plan) {
    if (state.site().isPresent()) {
      return Optional.of("a cluster with a second site cannot be upgraded");
    }
    boolean isUsed =
        state.systemId().equals(Optional.of(plan.systemId()))
            || state
                .upgrade()
                .filter(last -> last.plan().systemId().equals(plan.systemId()))
                .isPresent();
    return isUsed
        ? Optional.of("this preparation has been used; run regent upgrade-postgres again")
        : Optional.empty();
  }

  private static Optional<String> unfitNode(RoleView view, NodeReport primary) {
    return view.dataNodes().stream()
        .flatMap(node -> unfit(view, node, primary).map(why -> node + " " + why).stream())
        .findFirst();
  }

  /**
   * Returns why a data node cannot take part in the upgrade, if it cannot. Every data node must
   * take part, because a node can reuse its data files in the new version only if it has all the
   * WAL (U2).
   */
  private static Optional<String> unfit(RoleView view, NodeId node, NodeReport primary) {
    NodeTags tags = view.state().tags(node);
    if (tags.maintenance() || tags.delay().isPresent()) {
      return Optional.of(
          "is in maintenance or delays its replay; end that with regent set-node --node"
              + " %s --maintenance no --delay 0".formatted(node));
    }
    Optional<NodeReport> report = view.fresh(node).filter(one -> !one.announcesStop());
    if (report.isEmpty()) {
      return Optional.of(
          "does not report; start its daemon" + CommandRules.advice(view).orRemove(node));
    }
    return node.equals(primary.session().node())
        ? Optional.empty()
        : lagging(report.get(), primary.postgres());
  }

  private static Optional<String> lagging(NodeReport standby, PostgresView primary) {
    boolean streams =
        Candidates.isFit(standby)
            && standby
                .postgres()
                .receiver()
                .filter(
                    one -> one.streaming() && one.timeline().equals(primary.flushed().timeline()))
                .isPresent();
    if (!streams) {
      return Optional.of("is not streaming; regent status shows why");
    }
    // The primary's view of a standby can be up to one heartbeat interval newer than the standby's
    // own report, so the higher of the two replay positions is used.
    Lsn replayed =
        primary.walSenders().stream()
            .filter(sender -> sender.node().equals(standby.session().node()))
            .map(PostgresView.WalSender::replayed)
            .reduce(standby.postgres().replayed(), Lsn::max);
    long lag = primary.flushed().lsn().bytesSince(replayed);
    return lag > SwitchoverRules.MAX_SWITCHOVER_LAG_BYTES
        ? Optional.of(
            "has %d MB of WAL to replay; wait until it has caught up".formatted(lag >> 20))
        : Optional.empty();
  }

  static Verdict conflict(String why) {
    return CommandRules.refuse(Kind.CONFLICT, why);
  }
}
