package dev.regent.controller.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.controller.http.view.ActivityView;
import dev.regent.controller.http.view.StatusView;
import dev.regent.controller.http.view.StatusViews;
import dev.regent.controller.role.Given;
import dev.regent.controller.role.view.Observations;
import dev.regent.controller.serialization.Specimens;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.NodeTask;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.backup.BackupPlan;
import dev.regent.protocol.backup.BackupSchedule;
import dev.regent.protocol.event.BackupEvent;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.event.RestoreEvent;
import dev.regent.protocol.event.UpgradeEvent;
import dev.regent.protocol.pooler.PoolerReport;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.report.SilenceSummary;
import dev.regent.protocol.restore.RestoreTarget;
import dev.regent.protocol.upgrade.UpgradePlan;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The status lists what is under way, and does not count on a node that is about to go. */
class ActivityStatusTest {
  private static final LedgerEvent MEMBERS =
      new LedgerEvent.MembersRecorded(
          Stream.of(Given.A, Given.B, Given.W).map(Given::member).toList());
  private static final LedgerEvent RESTART =
      new LedgerEvent.TaskOrdered(List.of(Given.B), NodeTask.Kind.RESTART, Optional.empty(), "ann");
  private static final LedgerEvent REMOVAL = new LedgerEvent.NodeLeaving(Given.B, "ann");

  @Test
  void everyActivityIsListed() {
    var plan = new BackupPlan("id", "/mnt", "orders", BackupSchedule.standard(Samples.AT));
    VoterState busy =
        Samples.after(
            MEMBERS,
            RESTART,
            REMOVAL,
            new LedgerEvent.VoteOrdered(Given.A, false, "ann"),
            new LedgerEvent.ModeOrdered(ProtectionMode.PERFORMANCE, 1, "ann"),
            new BackupEvent.BackupsConfigured(plan, "ann"),
            new BackupEvent.RestoreTestOrdered(Given.B, "ann"),
            new RestoreEvent.RestoreOrdered(
                Given.B, new RestoreTarget.Time(Samples.AT), Given.TL2, "ann", Optional.empty()),
            new UpgradeEvent.Started(new UpgradePlan(15, 18, Given.FOREIGN), "ann"));

    assertThat(status(Samples.primary()).work().activities()).isEmpty();
    assertThat(status(busy).work().activities())
        .map(one -> one.kind() + one.node().map(" "::concat).orElse(""))
        .containsExactly(
            "upgrade",
            "restore b",
            "role-change",
            "vote-change a",
            "restart b",
            "removal b",
            "mode-change",
            "backup",
            "restore-test b");
  }

  @Test
  void aDisabledPoolerIsListedWhileANodeReportsIt() {
    NodeReport report =
        Reports.standby()
            .build()
            .with(
                Specimens.one(SilenceSummary.class),
                Optional.of(Specimens.one(PoolerReport.class)),
                Optional.empty());

    assertThat(status(100, Observations.EMPTY.with(report, Samples.NOW)).work().activities())
        .map(ActivityView::kind)
        .containsExactly("pooler-stop");
  }

  @Test
  void aStandbyThatIsAboutToGoIsNoRedundancy() {
    assertThat(status(Samples.after(MEMBERS)).redundant()).isTrue();
    assertThat(status(Samples.after(MEMBERS, RESTART)).notRedundantBecause())
        .containsExactly("b has a pending restart");
    assertThat(status(Samples.after(MEMBERS, REMOVAL)).notRedundantBecause())
        .containsExactly("no other node may become the primary");
  }

  @Test
  void aNodeThatHasLostTheCoordinatorDoesNotSayRedundant() {
    assertThat(status(5000, Samples.healthyBoard()).notRedundantBecause())
        .containsExactly("the coordinator w was last seen 5000 ms ago");
  }

  private static StatusView status(long silentMillis, Observations heard) {
    return status(
        Samples.voter(
            Samples.A,
            Samples.following(Optional.of(Samples.W), silentMillis),
            Samples.PRIMARY_ON_A,
            heard));
  }

  private static StatusView status(VoterState voter) {
    return StatusViews.of(voter, Samples.NOW);
  }
}
