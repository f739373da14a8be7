package dev.regent.agent.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.report.NodeReport.Warning;
import dev.regent.protocol.report.WarningCode;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class WarningsTest {
  private final Warnings warnings = new Warnings();

  @Test
  void eachCodeHasOneWarningUntilItIsCleared() {
    warnings.set(WarningCode.VIP, Optional.of("no eth1"));
    warnings.set(WarningCode.ARCHIVING, Optional.of("3 failed"));
    warnings.set(WarningCode.ARCHIVING, Optional.of("4 failed"));

    assertThat(warnings.now())
        .containsExactly(new Warning("archiving", "4 failed"), new Warning("vip", "no eth1"));

    warnings.set(WarningCode.ARCHIVING, Optional.empty());

    assertThat(warnings.now()).containsExactly(new Warning("vip", "no eth1"));
  }
}
