package dev.regent.controller.role;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.controller.role.choice.Reason;
import dev.regent.controller.role.choice.RoleDecision;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.SyncSet;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.event.SyncReason;
import dev.regent.protocol.message.CommandResult;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("S1: a standby that announces its shutdown")
class S1StoppingTest {
  private static final RoleDecision STEADY = Outcome.hold(Reason.STEADY);

  @Test
  void leavesTheSynchronousSetWhileItStillConfirms() {
    assertThat(Outcome.proposed(stopping().decide()))
        .isEqualTo(new LedgerEvent.SyncSetChanged(SyncSet.ALONE, SyncReason.STANDBY_LOST));
  }

  @Test
  void staysInTheSetWhenThePrimaryStopsToo() {
    assertThat(stopping().report(ReportBuilder.primary(Given.A).stopping().sequence(99)).decide())
        .isEqualTo(STEADY);
  }

  @Test
  void doesNotRelaxProtectionMode() {
    assertThat(stopping().mode(ProtectionMode.PROTECTION).decide()).isEqualTo(STEADY);
  }

  @Test
  void doesNotJoinTheSet() {
    assertThat(stopping().sync(SyncSet.ALONE).decide()).isEqualTo(STEADY);
  }

  @Test
  void isNoTargetOfASwitchover() {
    Command switchover = new Command.Switchover(Optional.empty(), false, "ann");

    assertThat(Outcome.refused(stopping().build(), switchover)).isEqualTo(CommandResult.Kind.UNFIT);
  }

  private static ViewBuilder stopping() {
    return ViewBuilder.in(Given.primary())
        .confirming(Given.B)
        .report(ReportBuilder.standby(Given.B).stopping())
        .report(ReportBuilder.primary(Given.A));
  }
}
