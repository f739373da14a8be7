package dev.regent.controller.role;

import static dev.regent.controller.role.Given.A;
import static dev.regent.controller.role.Given.B;
import static dev.regent.controller.role.Given.C;
import static dev.regent.controller.role.ReportBuilder.answer;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.controller.role.choice.Reason;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.event.RevokeReason;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.state.Phase;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("R3: the primary role does not go to a node that has announced its shutdown")
class R3StoppingTargetTest {
  @Test
  void theSwitchoverIsAbortedOnceThePrimaryHasShutDown() {
    ViewBuilder view =
        ViewBuilder.in(Given.switching())
            .report(ReportBuilder.standby(B).stopping())
            .report(ReportBuilder.primary(A));
    assertThat(view.decide()).isEqualTo(Outcome.hold(Reason.SWITCHING_OVER));

    view.report(
        ReportBuilder.primary(A).status(PostgresStatus.STOPPED).stopped(Given.T1, 500).sequence(2));

    assertThat(Outcome.proposed(view.decide()))
        .isEqualTo(new LedgerEvent.SwitchoverAborted("b is shutting down"));
  }

  @Test
  void noNodeIsGrantedWhileAllCandidatesAreStopping() {
    assertThat(towardB().report(answer(B).stopping()).report(answer(A).stopping()).decide())
        .isEqualTo(Outcome.hold(Reason.WAITING_FOR_CANDIDATES));
  }

  @Test
  void theOldPrimaryTakesThePlaceOfATargetThatAnnouncesItsStopLate() {
    assertThat(granted(towardB().report(answer(B)).report(answer(A)))).isEqualTo(B);
    assertThat(granted(towardB().report(answer(B).stopping()).report(answer(A)))).isEqualTo(A);
  }

  @Test
  void anotherStandbyTakesItsPlaceOnlyWithAsMuchWal() {
    assertThat(granted(withC(500))).isEqualTo(C);
    assertThat(granted(withC(499))).isEqualTo(B);
  }

  private static ViewBuilder withC(long lsn) {
    return towardB()
        .dataNodes(A, B, C)
        .sync(Given.sync(1, B, C))
        .report(answer(B).stopping())
        .report(answer(C).at(Given.at(Given.TL2, lsn)));
  }

  private static ViewBuilder towardB() {
    return ViewBuilder.in(
            new Phase.Revoked(
                Given.T1, Given.ON_A, RevokeReason.SWITCHOVER, Optional.of(B), false, false))
        .asked(Duration.ofSeconds(5));
  }

  private static NodeId granted(ViewBuilder view) {
    return Outcome.granted(view.decide()).holder().node();
  }
}
