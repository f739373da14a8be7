package dev.regent.controller.role;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.command.Command;
import dev.regent.protocol.message.CommandResult;
import dev.regent.protocol.pooler.PoolerPlan;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PoolerRulesTest {
  private final ViewBuilder view =
      ViewBuilder.in(Given.primary()).report(ReportBuilder.primary(Given.A));

  @Test
  void badPlansAreRefusedWithTheirReason() {
    assertThat(verdict(new PoolerPlan(65_534, Optional.empty()))).contains("from 1024 to 65533");
    assertThat(verdict(new PoolerPlan(6432, Optional.of(0)))).contains("pool size must be");
    assertThat(verdict(new PoolerPlan(6432, Optional.empty()))).contains("PoolerChanged");
  }

  @Test
  void aPoolerThatIsNotEnabledCannotBeDisabled() {
    assertThat(Outcome.refused(view.build(), new Command.SetPooler(Optional.empty(), "ann")))
        .isEqualTo(CommandResult.Kind.CONFLICT);
  }

  private String verdict(PoolerPlan plan) {
    return CommandRules.decide(view.build(), new Command.SetPooler(Optional.of(plan), "ann"))
        .toString();
  }
}
