package dev.regent.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.simulation.harness.os.Shell;
import dev.regent.simulation.suite.OrderedSteps;
import dev.regent.simulation.systemd.Packages;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.ResourceLock;

/** The procedures of docs/security.md, as they are written, on machines that have the package. */
@Tag("process")
@Tag("security-manual")
@ResourceLock("real nodes")
class SecurityManualIT {
  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void eachProcedureDoesWhatTheManualSays() {
    String script = OrderedSteps.ROOT.resolve("node-agent/src/package/try-security").toString();
    List<String> command = List.of(script, Packages.current().toString());

    assertThat(Shell.run(script, command, "", Duration.ofMinutes(30)))
        .contains("all is as the manual says");
  }
}
