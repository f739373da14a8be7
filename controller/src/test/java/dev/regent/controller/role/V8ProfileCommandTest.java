package dev.regent.controller.role;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.ProfileName;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.message.CommandResult;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("V8: when a profile may be set")
class V8ProfileCommandTest {

  private static final Command FAST = new Command.SetProfile(ProfileName.FAST, "ann");
  private static final Command RELAXED = new Command.SetProfile(ProfileName.RELAXED, "ann");

  private final ViewBuilder view =
      ViewBuilder.in(Given.primary())
          .ttl(Optional.of(Given.LEASE.ttl()))
          .report(ReportBuilder.primary(Given.A));

  @Test
  void aShorterLeaseMustSuitEveryWatchdog() {
    assertThat(Outcome.refused(view.build(), FAST)).isEqualTo(CommandResult.Kind.UNFIT);
    view.report(ReportBuilder.standby(Given.B).watchdog(Given.LEASE.ttl()));
    assertThat(Outcome.refused(view.build(), FAST)).isEqualTo(CommandResult.Kind.UNFIT);
    view.report(ReportBuilder.standby(Given.B).sequence(2));
    assertThat(Outcome.accepted(view.build(), FAST))
        .isEqualTo(
            new LedgerEvent.ProfileChanged(ProfileName.FAST, Duration.ofMillis(1800), "ann"));
  }

  @Test
  void aLongerLeaseNeedsOnlyAServingPrimaryAndARecordedTtl() {
    assertThat(Outcome.accepted(view.build(), RELAXED))
        .isInstanceOf(LedgerEvent.ProfileChanged.class);
    assertThat(Outcome.refused(view.phase(Given.revoked()).build(), RELAXED))
        .isEqualTo(CommandResult.Kind.CONFLICT);
    assertThat(Outcome.refused(ViewBuilder.in(Given.primary()).build(), RELAXED))
        .isEqualTo(CommandResult.Kind.CONFLICT);
  }
}
