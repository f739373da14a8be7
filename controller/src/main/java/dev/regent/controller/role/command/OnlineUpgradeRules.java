package dev.regent.controller.role.command;

import dev.regent.controller.role.command.CommandRules.Verdict;
import dev.regent.controller.role.view.RoleView;
import dev.regent.protocol.command.MajorUpgradeCommand;
import dev.regent.protocol.event.UpgradeEvent;
import dev.regent.protocol.upgrade.Upgrade;
import java.util.Optional;
import java.util.function.Function;

/**
 * Decides the commands of an online upgrade that is under way (U7 to U9). During such an upgrade,
 * each data node runs a second server, its copy, with the major version that clients are not using.
 */
final class OnlineUpgradeRules {
  private OnlineUpgradeRules() {}

  static Verdict startSwitch(RoleView view, MajorUpgradeCommand.SwitchUpgrade order) {
    return whileReplicating(
        view,
        upgrade -> {
          if (order.to() != upgrade.inactiveVersion()) {
            return UpgradeRules.conflict(
                "PostgreSQL %d is serving, and the copies have %d"
                    .formatted(upgrade.activeVersion(), upgrade.inactiveVersion()));
          }
          return upgrade.stage() == Upgrade.Stage.REPLICATING
              ? UpgradeRules.whenAllAreFit(view, new UpgradeEvent.SwitchStarted(order.by()))
              : UpgradeRules.conflict("the copies are not synchronized yet; see regent status");
        });
  }

  static Verdict keep(RoleView view, String by) {
    return whileReplicating(
        view,
        upgrade ->
            upgrade.isCommitted()
                ? end(view, by + " finished the upgrade", false)
                : otherEnd(view, "the old version is serving; switch first", "--abort"));
  }

  static Verdict abort(RoleView view, String by) {
    return whileReplicating(
        view,
        upgrade ->
            upgrade.isCommitted()
                ? otherEnd(view, "the new version is serving; switch back first", "--finish")
                : end(view, by + " aborted the upgrade", false));
  }

  /**
   * Refuses {@code --finish} or {@code --abort}, and advises the other option unless a change of
   * primary is under way.
   */
  private static Verdict otherEnd(RoleView view, String why, String option) {
    return UpgradeRules.conflict(
        ScheduleRules.isSettled(view) ? why + ", or run regent upgrade-postgres " + option : why);
  }

  /**
   * Decides on a node's report about the copies. A report from an earlier stage is refused, because
   * it says nothing about the copies as they are now.
   */
  static Verdict reported(RoleView view, MajorUpgradeCommand.ReportUpgrade report) {
    return whileReplicating(
        view,
        upgrade -> {
          if (!upgrade.since().equals(report.since())
              || (report.failure().isEmpty() && upgrade.stage() != Upgrade.Stage.SYNCHRONIZING)) {
            return UpgradeRules.conflict("the upgrade has moved on since that report");
          }
          return report
              .failure()
              .map(why -> end(view, report.by() + ": " + why, true))
              .orElseGet(() -> ScheduleRules.whenSettled(view, new UpgradeEvent.Synchronized()));
        });
  }

  private static Verdict end(RoleView view, String why, boolean failed) {
    return ScheduleRules.whenSettled(view, new UpgradeEvent.ReplicationEnded(why, failed));
  }

  private static Verdict whileReplicating(RoleView view, Function<Upgrade, Verdict> rule) {
    Optional<Upgrade> running =
        view.state().upgrade().filter(one -> one.isRunning() && one.online().isPresent());
    if (running.isEmpty()) {
      return UpgradeRules.conflict("no online upgrade of PostgreSQL is under way");
    }
    return running
        .filter(Upgrade::isReplicating)
        .map(rule)
        .orElseGet(() ->
            UpgradeRules.conflict(
                "the upgrade is switching or finishing; wait until regent status shows that it has"
                    + " done so"));
  }
}
