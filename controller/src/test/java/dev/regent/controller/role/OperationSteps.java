package dev.regent.controller.role;

import dev.regent.protocol.Lsn;
import dev.regent.protocol.Member;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.NodeTask;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.Revision;
import dev.regent.protocol.SyncSet;
import dev.regent.protocol.SystemId;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.Token;
import dev.regent.protocol.Voter;
import dev.regent.protocol.backup.BackupPlan;
import dev.regent.protocol.backup.BackupResult;
import dev.regent.protocol.backup.BackupSchedule;
import dev.regent.protocol.backup.BackupType;
import dev.regent.protocol.command.BackupCommand;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.command.MajorUpgradeCommand;
import dev.regent.protocol.event.GrantReason;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.event.RevokeReason;
import dev.regent.protocol.event.UpgradeEvent;
import dev.regent.protocol.message.Message;
import dev.regent.protocol.restore.RestorePoint;
import dev.regent.protocol.restore.RestoreProgress;
import dev.regent.protocol.restore.RestoreTarget;
import dev.regent.protocol.state.Backups;
import dev.regent.protocol.upgrade.UpgradePlan;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;

/**
 * A cluster with backups, in which c is a second standby without a vote and d waits to be added.
 */
abstract class OperationSteps extends LedgerSteps {
  static final String BY = "ann";
  static final UpgradePlan UPGRADE = new UpgradePlan(15, 18, new SystemId("18"));
  static final Command SWITCHOVER = new Command.Switchover(Optional.of(Given.B), false, BY);
  static final Command BACKUP = new BackupCommand.StartBackup(BackupType.FULL, BY);
  static final Command RESTORE_TEST = new BackupCommand.StartRestoreTest(BY);
  static final Command RESTORE =
      new Command.StartRestore(
          new RestoreTarget.Time(Given.WALL), Optional.of(Given.C), Optional.empty(), BY);

  @BeforeEach
  final void formCluster() {
    reports =
        ViewBuilder.in(Given.primary())
            .ttl(Optional.of(Given.LEASE.ttl()))
            .dataNodes(Given.A, Given.B, Given.C)
            .sync(Given.sync(1, Given.B, Given.C))
            .members(
                Given.member(Given.A),
                Given.member(Given.B),
                Given.member(Given.C).voting(false),
                Given.member(Given.W))
            .report(primary())
            .report(standby())
            .report(ReportBuilder.standby(Given.C));
    announce(Given.member(Given.D));
    entry = reports.build().entry();
    give(repository("0"));
    endBackup(true);
  }

  final void announce(Member member) {
    Voter voter = Given.voter(member.node());
    reports.hello(
        member.node(),
        new Message.Hello(
            voter.incarnation(),
            0,
            "hash",
            voter.machine(),
            Optional.empty(),
            Optional.of(member)));
  }

  static Command repository(String digit) {
    return new BackupCommand.ConfigureBackups(
        new BackupPlan(digit.repeat(32), "/" + digit, "main", BackupSchedule.standard(Given.WALL)),
        BY);
  }

  static Command task(NodeId node, NodeTask.Kind kind) {
    return new Command.RunTask(Optional.of(node), kind, Optional.empty(), BY);
  }

  static Command mode(ProtectionMode mode, int confirmations) {
    return new Command.SetMode(Optional.of(mode), Optional.of(confirmations), BY);
  }

  final void endBackup(boolean succeeded) {
    Revision order = entry.state().backups().flatMap(Backups::order).orElseThrow().id();
    give(
        new BackupCommand.RecordBackup(
            new BackupResult(order, Given.A, Given.WALL, succeeded, "detail")));
  }

  final void reportRestore(RestoreProgress progress) {
    give(new Command.RecordRestore(entry.state().restore().orElseThrow().since(), progress, "c"));
  }

  final void restoreCopy() {
    give(RESTORE);
    var point = new RestorePoint(Given.at(Given.TL2, 500), Optional.empty(), "full");
    reportRestore(new RestoreProgress.Paused(point, 15_432, Given.TL2));
  }

  final void replicate() {
    give(new MajorUpgradeCommand.StartOnlineUpgrade(UPGRADE, BY));
    commit(new UpgradeEvent.Synchronized());
  }

  final void promote(NodeId node) {
    entry
        .state()
        .phase()
        .leasable()
        .ifPresent(token ->
            commit(
                new LedgerEvent.PrimaryRevoked(
                    token, RevokeReason.SILENT, Optional.empty(), false)));
    TimelineId next = entry.state().highestTimeline().next();
    SystemId system = entry.state().systemId().orElseThrow();
    commit(
        new LedgerEvent.PrimaryGranted(
            Given.session(node), system, next, GrantReason.BEST_CANDIDATE, List.of(), 0));
    commit(new LedgerEvent.Promoted(new Token(entry.revision()), next, Lsn.ZERO, SyncSet.ALONE));
  }
}
