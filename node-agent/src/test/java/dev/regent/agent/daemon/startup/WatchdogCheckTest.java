package dev.regent.agent.daemon.startup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.guard.GuardSettings.WatchdogSettings;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WatchdogCheckTest {
  @Test
  void anUnusableWatchdogIsAWarningOnlyIfItIsRequired(@TempDir Path directory) {
    Path missing = directory.resolve("none");
    Duration second = Duration.ofSeconds(1);

    assertThat(WatchdogCheck.warning(new WatchdogSettings(missing, false, second, second)))
        .isEmpty();
    assertThat(
            WatchdogCheck.warning(new WatchdogSettings(missing, true, second, second))
                .orElseThrow())
        .contains("cannot be promoted", missing + " does not exist");
  }
}
