package dev.regent.controller.role;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.controller.role.command.CommandRules;
import dev.regent.protocol.NodeTask;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.report.LowerSettings;
import dev.regent.protocol.report.WarningCode;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("M15: lower limits need a restart of the primary itself")
class M15LowerSettingsTest extends LedgerSteps {
  private static final Command RESTART =
      new Command.RunTask(Optional.of(Given.A), NodeTask.Kind.RESTART, Optional.empty(), "ann");

  @Test
  void onlyLowerLimitsLetThePrimaryRestartWithoutASwitchover() {
    reports.report(primary().warning(WarningCode.PENDING_RESTART, "to 400").sequence(2));
    assertThat(refusal(RESTART)).contains("a is the primary");

    String lower = "to 50" + LowerSettings.NEED_PRIMARY_RESTART;
    reports.report(primary().warning(WarningCode.PENDING_RESTART, lower).sequence(3));
    assertThat(CommandRules.decide(view(), RESTART))
        .isNotInstanceOf(CommandRules.Verdict.Refuse.class);
  }
}
