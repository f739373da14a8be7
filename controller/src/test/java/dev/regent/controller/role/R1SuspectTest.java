package dev.regent.controller.role;

import static dev.regent.controller.role.Outcome.assertRevoked;
import static dev.regent.controller.role.Outcome.hold;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.controller.role.choice.Reason;
import dev.regent.protocol.event.RevokeReason;
import dev.regent.protocol.message.SlotReport;
import dev.regent.protocol.report.PostgresStatus;
import java.time.Duration;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("R1: the primary is suspected only by a majority, or on its own report")
class R1SuspectTest {
  private static final long SUSPECT = Given.LEASE.suspectTime().toMillis();

  @Test
  @DisplayName("R1: the primary is revoked if a majority saw no renewal for the suspect time")
  void aSilentMajorityRevokes() {
    ViewBuilder view = silentAt(ViewBuilder.in(Given.primary()), SUSPECT);
    assertRevoked(view.decide(), RevokeReason.SILENT);
  }

  @Test
  @DisplayName("R1: silence shorter than the suspect time is ignored")
  void silenceBelowTheSuspectTimeIsIgnored() {
    assertThat(silentAt(ViewBuilder.in(Given.primary()), SUSPECT - 1).decide())
        .isEqualTo(hold(Reason.STEADY));
  }

  @Test
  @DisplayName("R1: silence at a minority, such as one lagging witness, revokes nothing (trace 17)")
  void aMinorityIsNotEnough() {
    ViewBuilder view =
        ViewBuilder.in(Given.primary())
            .slot(Given.W, ViewBuilder.silent(Given.T1, SUSPECT * 9, true))
            .slot(Given.A, ViewBuilder.renewed(Given.T1))
            .slot(Given.B, ViewBuilder.renewed(Given.T1));
    assertThat(view.decide()).isEqualTo(hold(Reason.STEADY));
  }

  @Test
  @DisplayName("R1: silence at the leader alone does not revoke the primary")
  void silenceAtTheLeaderAloneIsNotEnough() {
    ViewBuilder view =
        ViewBuilder.in(Given.primary())
            .reportAged(ReportBuilder.primary(Given.A), Duration.ofMinutes(1))
            .slot(Given.A, ViewBuilder.renewed(Given.T1))
            .slot(Given.B, ViewBuilder.renewed(Given.T1));
    assertThat(view.decide()).isEqualTo(hold(Reason.STEADY));
  }

  @Test
  @DisplayName("R1, V3: a voter that has just started has no opinion and does not count (trace 14)")
  void aFreshlyBootedVoterHasNoOpinion() {
    ViewBuilder view =
        ViewBuilder.in(Given.primary())
            .slot(Given.W, ViewBuilder.silent(Given.T1, SUSPECT, true))
            .slot(Given.B, ViewBuilder.silent(Given.T1, SUSPECT, false));
    assertThat(view.decide()).isEqualTo(hold(Reason.STEADY));
  }

  @Test
  @DisplayName("R1: silence under another token is ignored")
  void silenceIsAboutOneToken() {
    ViewBuilder view =
        ViewBuilder.in(Given.primary())
            .slot(Given.W, ViewBuilder.silent(Given.T1, SUSPECT, true))
            .slot(Given.B, ViewBuilder.silent(Given.T2, SUSPECT, true));
    assertThat(view.decide()).isEqualTo(hold(Reason.STEADY));
  }

  @Test
  @DisplayName("R1: a stale opinion is ignored")
  void aStaleOpinionIsIgnored() {
    Duration old = Given.TIMEOUT.plusMillis(1);
    ViewBuilder view =
        ViewBuilder.in(Given.primary())
            .slotAged(Given.W, ViewBuilder.silent(Given.T1, SUSPECT, true), old)
            .slotAged(Given.B, ViewBuilder.silent(Given.T1, SUSPECT, true), old);
    assertThat(view.decide()).isEqualTo(hold(Reason.STEADY));
  }

  @Test
  @DisplayName("R1: an opinion from before the newest entry is ignored, as after a resume")
  void anOpinionFromBeforeTheNewestEntryIsIgnored() {
    SlotReport silent = ViewBuilder.silent(Given.T1, SUSPECT, true);
    ViewBuilder view =
        ViewBuilder.in(Given.primary())
            .slot(Given.W, silent)
            .slotAt(Given.B, Given.revision(3, 16), silent);
    assertThat(view.decide()).isEqualTo(hold(Reason.STEADY));
    assertRevoked(view.slot(Given.B, silent).decide(), RevokeReason.SILENT);
  }

  @Test
  @DisplayName("R1: the primary is revoked when its own agent reports that PostgreSQL hangs")
  void thePrimarysOwnReportOfAHangCounts() {
    ViewBuilder view =
        ViewBuilder.in(Given.primary())
            .report(ReportBuilder.primary(Given.A).status(PostgresStatus.UNRESPONSIVE))
            .report(ReportBuilder.standby(Given.B));
    assertRevoked(view.decide(), RevokeReason.POSTGRES_UNRESPONSIVE);
  }

  @Test
  @DisplayName("R1: a node that is promoting or stopping is suspected like any other holder")
  void everyHolderIsWatched() {
    assertRevoked(
        ViewBuilder.in(Given.granted())
            .slot(Given.W, ViewBuilder.silent(Given.T2, SUSPECT, true))
            .slot(Given.A, ViewBuilder.silent(Given.T2, SUSPECT, true))
            .decide(),
        RevokeReason.SILENT);
    assertRevoked(
        silentAt(ViewBuilder.in(Given.switching()), SUSPECT).decide(), RevokeReason.SILENT);
  }

  private static ViewBuilder silentAt(ViewBuilder view, long millis) {
    return view.slot(Given.W, ViewBuilder.silent(Given.T1, millis, true))
        .slot(Given.B, ViewBuilder.silent(Given.T1, millis, true));
  }
}
