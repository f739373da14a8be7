package dev.regent.controller.role;

import static dev.regent.controller.role.Outcome.granted;
import static dev.regent.controller.role.Outcome.hold;
import static dev.regent.controller.role.Outcome.proposed;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.controller.role.choice.Reason;
import dev.regent.controller.role.choice.RoleDecision;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.event.GrantReason;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.event.RunningPrimary;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.state.Phase;
import dev.regent.protocol.state.StateChange;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("L6: the first grant needs reports of all data nodes and one system identifier")
class L6FirstGrantTest {

  @Test
  @DisplayName("L6: the first grant waits until every data node has reported")
  void everyDataNodeMustReport() {
    assertThat(ViewBuilder.vacant().report(ReportBuilder.standby(Given.A)).decide())
        .isEqualTo(hold(Reason.WAITING_FOR_ALL_DATA_NODES));
  }

  @Test
  @DisplayName("L6: a stale report does not count")
  void aStaleReportDoesNotCount() {
    assertThat(
            ViewBuilder.vacant()
                .report(ReportBuilder.standby(Given.A))
                .reportAged(ReportBuilder.standby(Given.B), Given.LEASE.suspectTime().plusMillis(1))
                .decide())
        .isEqualTo(hold(Reason.WAITING_FOR_ALL_DATA_NODES));
  }

  @Test
  @DisplayName("L6, D2: different system identifiers block the first grant")
  void differentSystemIdentifiersBlockTheFirstGrant() {
    assertThat(
            ViewBuilder.vacant()
                .report(ReportBuilder.standby(Given.A))
                .report(ReportBuilder.standby(Given.B).system(Given.FOREIGN))
                .decide())
        .isEqualTo(hold(Reason.SYSTEM_IDS_DIFFER));
  }

  @Test
  @DisplayName("L6: the first grant waits for a data directory that is not yet consistent")
  void everyPositionMustBeExact() {
    assertThat(
            ViewBuilder.vacant()
                .report(ReportBuilder.standby(Given.A))
                .report(ReportBuilder.standby(Given.B).inconsistent())
                .decide())
        .isEqualTo(hold(Reason.WAITING_FOR_RECOVERY));
  }

  @Test
  @DisplayName("L6: the node with the highest timeline and LSN is granted the lease")
  void theNodeWithTheHighestPositionIsGranted() {
    var grant =
        granted(
            ViewBuilder.vacant()
                .report(ReportBuilder.standby(Given.A).at(Given.at(Given.TL2, 900)))
                .report(ReportBuilder.standby(Given.B).at(Given.at(Given.TL3, 100)))
                .decide());
    assertThat(grant.holder()).isEqualTo(Given.ON_B);
    assertThat(grant.reason()).isEqualTo(GrantReason.FIRST);
    assertThat(grant.timeline()).isEqualTo(new TimelineId(4));
  }

  @Test
  @DisplayName("L6: if all directories are empty, the first node creates the database")
  void aDatabaseIsCreatedIfAllDirectoriesAreEmpty() {
    assertThat(
            proposed(
                ViewBuilder.vacant()
                    .report(ReportBuilder.empty(Given.A))
                    .report(ReportBuilder.empty(Given.B))
                    .decide()))
        .isEqualTo(new LedgerEvent.BootstrapStarted(Given.A));
  }

  @Test
  @DisplayName("L9: a recovered ledger never creates an empty database in place of its own")
  void aRecoveredLedgerDoesNotBootstrap() {
    assertThat(
            ViewBuilder.in(new Phase.Vacant())
                .dataNodes(Given.A)
                .mode(ProtectionMode.PERFORMANCE)
                .report(ReportBuilder.empty(Given.A))
                .decide())
        .isEqualTo(new RoleDecision.Hold(Reason.WAITING_FOR_RECOVERY));
  }

  @Test
  @DisplayName("L6: an empty directory is ignored if another node has a database")
  void anEmptyDirectoryBesideAFullOneDoesNotCount() {
    assertThat(
            granted(
                    ViewBuilder.vacant()
                        .report(ReportBuilder.empty(Given.A))
                        .report(ReportBuilder.standby(Given.B))
                        .decide())
                .holder())
        .isEqualTo(Given.ON_B);
  }

  @Test
  @DisplayName("H6: the formation begins paused if one primary already runs on a paused node")
  void theClusterBeginsPausedIfAPrimaryIsAlreadyRunning() {
    ViewBuilder view =
        ViewBuilder.vacant()
            .report(ReportBuilder.standby(Given.A).paused())
            .report(ReportBuilder.standby(Given.B).status(PostgresStatus.PRIMARY).paused());
    LedgerEvent event = proposed(view.decide());
    assertThat(event)
        .isEqualTo(
            new LedgerEvent.Paused(
                "adopt", Optional.of(new RunningPrimary(Given.B, Given.SYSTEM))));
    DatabaseState paused = StateChange.apply(view.state(), Given.REVISION, event);
    assertThat(paused.phase()).isEqualTo(new Phase.Paused(Optional.of(Given.B)));
    assertThat(paused.systemId()).contains(Given.SYSTEM);
  }

  @Test
  @DisplayName("H6: adoption requires exactly one writable server, which no guard watches")
  void adoptionWaitsForExactlyOneRunningPrimary() {
    for (ReportBuilder other :
        List.of(
            ReportBuilder.standby(Given.B),
            ReportBuilder.standby(Given.B).status(PostgresStatus.PRIMARY))) {
      assertThat(
              ViewBuilder.vacant()
                  .report(ReportBuilder.standby(Given.A).paused())
                  .report(other)
                  .decide())
          .isEqualTo(hold(Reason.WAITING_FOR_RUNNING_PRIMARY));
    }
    assertThat(
            ViewBuilder.vacant()
                .report(ReportBuilder.standby(Given.A).status(PostgresStatus.PRIMARY).paused())
                .report(ReportBuilder.standby(Given.B).status(PostgresStatus.PRIMARY).paused())
                .decide())
        .isEqualTo(hold(Reason.WAITING_FOR_RUNNING_PRIMARY));
    assertThat(
            ViewBuilder.vacant()
                .report(ReportBuilder.standby(Given.A).status(PostgresStatus.PRIMARY).paused())
                .report(ReportBuilder.standby(Given.B).system(Given.FOREIGN).paused())
                .decide())
        .isEqualTo(hold(Reason.SYSTEM_IDS_DIFFER));
  }

  @Test
  @DisplayName("L6: the bootstrapping node is granted the lease once its database exists")
  void theBootstrappedNodeIsGranted() {
    Phase phase = new Phase.Bootstrapping(Given.A);
    assertThat(ViewBuilder.in(phase).report(ReportBuilder.standby(Given.B)).decide())
        .isEqualTo(hold(Reason.BOOTSTRAPPING));
    assertThat(
            ViewBuilder.in(phase)
                .report(ReportBuilder.standby(Given.A).status(PostgresStatus.STARTING))
                .decide())
        .isEqualTo(hold(Reason.BOOTSTRAPPING));
    assertThat(
            granted(ViewBuilder.in(phase).report(ReportBuilder.standby(Given.A)).decide()).holder())
        .isEqualTo(Given.ON_A);
  }
}
