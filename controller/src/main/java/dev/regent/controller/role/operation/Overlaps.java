package dev.regent.controller.role.operation;

import static dev.regent.controller.role.operation.Overlaps.Rule.NO;
import static dev.regent.controller.role.operation.Overlaps.Rule.NODE;
import static dev.regent.controller.role.operation.Overlaps.Rule.YES;

import dev.regent.controller.role.view.RoleView;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.NodeTask;
import dev.regent.protocol.command.BackupCommand;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.command.DrainCommand;
import dev.regent.protocol.command.MajorUpgradeCommand;
import dev.regent.protocol.command.OrderCommand;
import dev.regent.protocol.state.Activity;
import java.time.Duration;
import java.util.Optional;

/**
 * The table of which commands may start during which activities (see {@link Activity}). Each
 * instance is the row for one kind of command, and each component is the column for one kind of
 * activity. The switches are exhaustive, so a new command needs a row, and a new activity needs a
 * column.
 *
 * @param noPrimary during a role change, and at a site that follows the other one
 * @param replication during an online upgrade, while the servers of the other major version
 *     replicate from the primary
 * @param upgrade during all other stages of an upgrade
 */
record Overlaps(
    Rule noPrimary,
    Rule pause,
    Rule restart,
    Rule reinit,
    Rule reload,
    Rule removal,
    Rule backup,
    Rule restore,
    Rule replication,
    Rule upgrade) {
  /** One cell of the table. */
  enum Rule {
    /** The command is left to its own rules, which check such things as health and lag. */
    YES,
    /** The command is refused. */
    NO,
    /** The command is refused if it concerns the same node as the activity. */
    NODE
  }

  private static final Overlaps ANY_TIME =
      new Overlaps(YES, YES, YES, YES, YES, YES, YES, YES, YES, YES);
  private static final Overlaps SETTLED =
      new Overlaps(NO, YES, YES, YES, YES, YES, YES, YES, YES, YES);
  private static final Overlaps SERVING =
      new Overlaps(NO, NO, YES, YES, YES, YES, YES, YES, YES, YES);

  /**
   * The row for commands that would end an online upgrade, or make its switch to the other major
   * version impossible.
   */
  private static final Overlaps NO_COPIES =
      new Overlaps(NO, NO, YES, YES, YES, YES, YES, YES, NO, YES);

  private static final Overlaps DELAY =
      new Overlaps(YES, YES, YES, YES, YES, YES, YES, YES, NO, YES);

  /**
   * The row for restarts and reloads. The ledger holds only one pending restart, reload or
   * reinitialization for each node, so a new command would erase a pending restart or
   * reinitialization.
   */
  private static final Overlaps TASK =
      new Overlaps(NO, NO, NODE, NODE, YES, YES, YES, YES, YES, YES);

  /**
   * A reinitialization may replace a pending restart, because it is the remedy for a server that
   * cannot start.
   */
  private static final Overlaps REINIT =
      new Overlaps(NO, NO, YES, NODE, YES, YES, YES, YES, YES, YES);

  private static final Overlaps VOTE =
      new Overlaps(NO, NO, YES, YES, YES, NODE, YES, YES, YES, YES);
  private static final Overlaps REMOVAL =
      new Overlaps(NO, NO, YES, YES, YES, NODE, YES, NODE, YES, YES);
  private static final Overlaps BACKUP =
      new Overlaps(NO, YES, YES, YES, YES, YES, NO, YES, YES, YES);

  /**
   * A restore is allowed without a primary, because it can be the way out of a failover that is
   * stuck. The rules for restores check the phase themselves.
   */
  private static final Overlaps RESTORE =
      new Overlaps(YES, YES, YES, YES, YES, YES, YES, YES, NO, NO);

  private static final Overlaps UPGRADE = new Overlaps(NO, NO, NO, NO, NO, NO, YES, NO, NO, NO);
  private static final Overlaps SWITCH = new Overlaps(NO, NO, NO, NO, NO, NO, YES, YES, YES, YES);

  /** Returns the row of a command. */
  static Overlaps of(RoleView view, Command command) {
    return switch (command) {
      case Command.Switchover _ -> view.isPrimaryStopping() ? SERVING : NO_COPIES;
      case Command.SetMode _, Command.SetProfile _, Command.SetPooler _, Command.SetWitnessWal _ ->
          SERVING;
      case Command.SetAccessRules _, BackupCommand.StartRestoreTest _, Command.SetZone _ -> SERVING;
      case Command.SetParameters set -> mayLowerWalLevel(set) ? NO_COPIES : SERVING;
      case Command.Signed signed -> of(view, signed.change());
      case OrderCommand.Restate _ -> SETTLED;
      case Command.AddNode add -> isWitness(view, add.node()) ? SERVING : NO_COPIES;
      case Command.RemoveNode _ -> REMOVAL;
      case Command.SetVote _ -> VOTE;
      case DrainCommand order -> order instanceof DrainCommand.Drain ? SERVING : ANY_TIME;
      // SetNode is allowed without a primary, because a standby that was excluded from promotion
      // may be the only node left.
      case Command.SetNode set -> set.delay().orElse(Duration.ZERO).isZero() ? ANY_TIME : DELAY;
      // A reinitialization in place overwrites the data directory. It may replace an ordinary one
      // that is waiting for the disk space to build a second directory.
      case Command.RunTask task when task.kind() == NodeTask.Kind.COPY_IN_PLACE -> SERVING;
      case Command.RunTask task -> task.kind() == NodeTask.Kind.COPY ? REINIT : TASK;
      case BackupCommand.StartBackup _ -> BACKUP;
      case BackupCommand.ConfigureBackups _, BackupCommand.ScheduleRestoreTests _ -> SETTLED;
      case BackupCommand.RecordBackup _, BackupCommand.RecordRepository _ -> SETTLED;
      case BackupCommand.RecordRestoreTest _, Command.RecordHook _, Command.Notify _ -> SETTLED;
      case Command.StartRestore _, Command.AcceptRestore _ -> RESTORE;
      case Command.DiscardRestore _, Command.RecordRestore _ -> RESTORE;
      case MajorUpgradeCommand.StartUpgrade _, MajorUpgradeCommand.StartOnlineUpgrade _ -> UPGRADE;
      case MajorUpgradeCommand.SwitchUpgrade _ -> SWITCH;
      // These are steps of a role change or an upgrade, whose rules require a particular stage.
      case Command.Failover _, Command.Pause _, Command.Resume _, Command.RecordSite _ -> ANY_TIME;
      case Command.ConfirmFenced _, Command.RecordFence _, Command.ConfirmVoterGone _ -> ANY_TIME;
      case MajorUpgradeCommand.AbortUpgrade _, MajorUpgradeCommand.KeepUpgrade _ -> ANY_TIME;
      case MajorUpgradeCommand.ReportUpgrade _, MajorUpgradeCommand.FinishUpgrade _ -> ANY_TIME;
      // These commands cancel a scheduled command or wrap another command. A wrapped command's own
      // row is checked when that command is decided.
      case Command.Schedule _, Command.Cancel _, Command.Once _, Command.Try _ -> ANY_TIME;
      case OrderCommand.Signed _ -> ANY_TIME;
    };
  }

  /** Returns this row's cell for an activity. */
  Rule during(Activity activity) {
    return switch (activity) {
      case Activity.RoleChange _, Activity.Following _ -> noPrimary;
      case Activity.Paused _ -> pause;
      case Activity.NodeWork work ->
          switch (work.task().kind()) {
            case RESTART -> restart;
            case RELOAD -> reload;
            case COPY, COPY_IN_PLACE, ARCHIVE_LAST_WAL, USE_RESTORE, UNDO_RESTORE -> reinit;
          };
      case Activity.Removing _ -> removal;
      case Activity.BackingUp _ -> backup;
      case Activity.Restoring _ -> restore;
      case Activity.Upgrading(var running) -> running.isReplicating() ? replication : upgrade;
      // These activities conflict only with another command of the same kind, and that command's
      // rules decide whether it replaces them.
      case Activity.VoteChanging _, Activity.ModeChanging _, Activity.TestingRestore _ -> YES;
    };
  }

  /**
   * Returns whether the command may set {@code wal_level} below {@code logical}. PostgreSQL would
   * then not start while a logical replication slot exists.
   */
  private static boolean mayLowerWalLevel(Command.SetParameters order) {
    return order.reset().stream().anyMatch("wal_level"::equalsIgnoreCase)
        || order.set().entrySet().stream()
            .filter(one -> one.getKey().equalsIgnoreCase("wal_level"))
            .anyMatch(one -> !one.getValue().equalsIgnoreCase("logical"));
  }

  private static boolean isWitness(RoleView view, NodeId node) {
    return Optional.ofNullable(view.observations().hellos().get(node))
        .flatMap(heard -> heard.what().member())
        .filter(member -> member.copy().isEmpty())
        .isPresent();
  }
}
