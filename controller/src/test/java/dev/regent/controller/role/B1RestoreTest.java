package dev.regent.controller.role;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.controller.role.choice.Reason;
import dev.regent.controller.role.choice.RoleDecision;
import dev.regent.controller.role.command.CommandRules;
import dev.regent.controller.role.command.CommandRules.Verdict;
import dev.regent.controller.role.view.LeaderMemory;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.NodeTask;
import dev.regent.protocol.Revision;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.backup.BackupPlan;
import dev.regent.protocol.backup.BackupSchedule;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.event.BackupEvent;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.event.RestoreEvent;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.report.WarningCode;
import dev.regent.protocol.restore.Restore;
import dev.regent.protocol.restore.RestorePoint;
import dev.regent.protocol.restore.RestoreProgress;
import dev.regent.protocol.restore.RestoreTarget;
import dev.regent.protocol.restore.Restores;
import dev.regent.protocol.restore.TablespaceMap;
import dev.regent.protocol.state.Phase;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("B1 to B5: the commands and the steps of a restore")
class B1RestoreTest extends LedgerSteps {
  private static final RestoreTarget TARGET = new RestoreTarget.Time(Given.WALL);
  private static final RestorePoint POINT =
      new RestorePoint(Given.at(Given.TL2, 500), Optional.empty(), "full");
  private static final Command ACCEPT = new Command.AcceptRestore(Optional.empty(), "ann");

  @BeforeEach
  void setUpBackups() {
    assertThat(refusal(start(Optional.empty()))).contains("regent backup setup");
    var plan = new BackupPlan("0".repeat(32), "/b", "main", BackupSchedule.standard(Given.WALL));
    commit(new BackupEvent.BackupsConfigured(plan, "ann"));
  }

  @Test
  @DisplayName("B1: one restore runs at a time, on a standby, and a ready one can be moved")
  void onlyOneRestoreRunsAtATime() {
    assertThat(refusal(ACCEPT)).contains("no restore is under way");
    give(start(Optional.empty()));
    assertThat(restore().node()).isEqualTo(Given.B);
    assertThat(refusal(start(Optional.empty()))).contains("is under way on b");
    assertThat(refusal(ACCEPT)).contains("is under way on b");

    Revision first = restore().id();
    give(report(paused(Given.TL2)));
    assertThat(refusal(start(Optional.of(Given.A)))).contains("is under way on b");
    give(start(Optional.empty()));
    assertThat(refusal(new Command.RecordRestore(first, paused(Given.TL2), "b")))
        .contains("has moved on");
    give(report(paused(Given.TL2)));
    assertThat(refusal(new Command.AcceptRestore(Optional.of(first), "ann")))
        .contains("the target has been moved");
  }

  @Test
  @DisplayName("B1: a restore whose node is lost can be repeated on another node")
  void aRestoreWhoseNodeIsLostCanBeRepeatedOnAnother() {
    give(start(Optional.empty()));
    loseStandby();
    give(start(Optional.empty()));
    assertThat(restore().node()).isEqualTo(Given.A);
  }

  @Test
  @DisplayName(
      "B2, S5: the copy's timeline is above every archived one, and the primary keeps serving")
  void theCopysTimelineIsAboveEveryArchivedOne() {
    accept(new TimelineId(9));
    assertThat(restore().stage()).isEqualTo(new Restore.Accepted(POINT, new TimelineId(10), "ann"));
    assertThat(entry.state().phase()).isInstanceOf(Phase.Primary.class);
  }

  @Test
  @DisplayName("B2: an accepted restore fails when its node is lost, or the cluster is paused")
  void anAcceptedRestoreFailsOnAPauseOrTheLossOfItsNode() {
    accept(Given.TL2);
    Entry accepted = entry;
    commit(new LedgerEvent.Paused("bob"));
    give(report(new RestoreProgress.Prepared(Given.WALL)));
    assertThat(restore().stage()).isInstanceOf(Restore.Failed.class);

    entry = accepted;
    loseStandby();
    assertThat(decided()).isInstanceOf(RestoreEvent.RestoreFailed.class);
  }

  @Test
  @DisplayName("B3, B4: the switch keeps S, and an abandoned copy is remembered until it is undone")
  void anAbandonedCopyIsRememberedUntilItIsUndone() {
    accept(Given.TL2);
    give(report(new RestoreProgress.Prepared(Given.WALL)));
    assertThat(entry.state().phase().leasable()).isEmpty();
    assertThat(entry.state().sync().members()).containsExactly(Given.B);

    loseStandby();
    commit(decided());
    assertThat(restore().stage()).isInstanceOf(Restore.Abandoned.class);
    assertThat(refusal(new Command.DiscardRestore("ann"))).contains("has yet to undo");
    assertThat(refusal(start(Optional.empty()))).contains("has yet to undo");
    assertThatThrownBy(() -> commit(new RestoreEvent.RestoreDiscarded("ann")))
        .hasMessageContaining("B4");
  }

  @Test
  @DisplayName("B3: neither the old primary nor the node's own directory is promoted for the copy")
  void onlyTheCopyIsGranted() {
    assertThat(reasonWhileSwitching()).isEqualTo(Reason.WAITING_FOR_RESTORED_COPY);
  }

  /** Both nodes have answered, but neither has reported a task of the restore. */
  static Reason reasonWhileSwitching() {
    B1RestoreTest test = new B1RestoreTest();
    test.setUpBackups();
    test.accept(Given.TL2);
    test.give(test.report(new RestoreProgress.Prepared(Given.WALL)));
    test.commit(new LedgerEvent.PrimaryFenced(Given.primary().token(), "ann"));
    test.reports =
        ViewBuilder.in(Given.revoked())
            .asked(Duration.ofSeconds(1))
            .report(ReportBuilder.answer(Given.A))
            .report(ReportBuilder.answer(Given.B));
    return ((RoleDecision.Hold) FailoverDecision.decide(test.view())).reason();
  }

  @Test
  @DisplayName("B5: a target time selects the timeline that was current at that time")
  void aTargetTimeSelectsTheTimelineThatWasLiveThen() {
    Instant first = Given.WALL;
    Instant second = first.plusSeconds(60);
    Restores restores =
        Restores.NONE
            .completing(new Restores.Completed(Given.REVISION, Given.TL2, first, new TimelineId(4)))
            .completing(
                new Restores.Completed(
                    Given.REVISION, new TimelineId(5), second, new TimelineId(7)));

    assertThat(restores.replacedAt(new RestoreTarget.Time(first))).contains(Given.TL2);
    assertThat(restores.replacedAt(new RestoreTarget.Time(first.plusNanos(1))))
        .contains(new TimelineId(5));
    assertThat(restores.replacedAt(new RestoreTarget.Time(second.plusNanos(1)))).isEmpty();
  }

  @Test
  void aDataDirectoryThatIsAMountPointIsNotReplaced() {
    reports =
        ViewBuilder.in(Given.primary())
            .report(primary())
            .report(standby().warning(WarningCode.MOUNT_POINT));
    assertThat(
            refusal(
                new Command.RunTask(
                    Optional.of(Given.B), NodeTask.Kind.COPY, Optional.empty(), "ann")))
        .contains("restart its daemon");

    give(start(Optional.empty()));
    give(report(paused(Given.TL2)));

    assertThat(refusal(ACCEPT)).contains("restart its daemon");
  }

  @Test
  void aMountPointIsReplacedInPlaceOnlyIfItsNodeOffersThat() {
    var inPlace =
        new Command.RunTask(
            Optional.of(Given.B), NodeTask.Kind.COPY_IN_PLACE, Optional.empty(), "ann");
    reportMountPoint("/data/log is a mount point");
    assertThat(refusal(inPlace)).contains("restart its daemon");

    reportMountPoint("only regent reinit --in-place can replace the data directory");
    assertThat(CommandRules.decide(view(), inPlace)).isNotInstanceOf(Verdict.Refuse.class);
  }

  private void reportMountPoint(String message) {
    reports =
        ViewBuilder.in(Given.primary())
            .report(primary())
            .report(standby().warning(WarningCode.MOUNT_POINT, message));
  }

  @Test
  void aMovedTargetKeepsTheTablespaceMap() {
    var mapping = Optional.of(new TablespaceMap("cold=/spare"));
    give(new Command.StartRestore(TARGET, Optional.empty(), Optional.empty(), "ann", mapping));
    give(report(paused(Given.TL2)));

    give(start(Optional.empty()));

    assertThat(restore().tablespaces()).isEqualTo(mapping);
  }

  private void accept(TimelineId archived) {
    give(start(Optional.empty()));
    give(report(paused(archived)));
    give(ACCEPT);
  }

  private void loseStandby() {
    LeaderMemory memory = LeaderMemory.since(ViewBuilder.ago(Duration.ofSeconds(10)));
    reports = ViewBuilder.in(Given.primary()).leaderMemory(memory).report(primary());
  }

  private static Command start(Optional<NodeId> node) {
    return new Command.StartRestore(TARGET, node, Optional.empty(), "ann");
  }

  private static RestoreProgress paused(TimelineId archived) {
    return new RestoreProgress.Paused(POINT, 15_432, archived);
  }

  private Command report(RestoreProgress progress) {
    return new Command.RecordRestore(restore().since(), progress, "b");
  }

  private Restore restore() {
    return entry.state().restore().orElseThrow();
  }
}
