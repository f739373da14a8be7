package dev.regent.controller.role;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.command.Command;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class HalfWrittenTargetTest extends LedgerSteps {
  @Test
  @DisplayName("S2: a failover to a node whose data is being overwritten is refused")
  void anAcceptedLossDoesNotMakeAHalfWrittenCopyATarget() {
    Command failover = new Command.Failover(Optional.of(Given.B), true, "ann");
    reports = ViewBuilder.in(Given.primary()).report(primary()).report(standby().damaged());
    assertThat(refusal(failover)).contains("b cannot be promoted");

    reports = ViewBuilder.in(Given.primary()).report(primary()).report(standby());
    give(failover);
  }
}
