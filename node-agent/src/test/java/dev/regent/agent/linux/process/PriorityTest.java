package dev.regent.agent.linux.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.regent.agent.linux.files.Account;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("process")
class PriorityTest {
  private static final Path GROUP = Path.of("/proc/self/autogroup");

  /** The packaged daemon lacks CAP_SYS_ADMIN, which would exempt it from the kernel's limit. */
  @Test
  void aSessionIsRaisedRightAfterAnotherWrite() throws Exception {
    assumeThat(Account.isRoot() && Files.exists(GROUP) && Libc.niceness() == 0).isTrue();
    Process probe =
        new ProcessBuilder(
                List.of(
                    "setsid",
                    "--wait",
                    "setpriv",
                    "--bounding-set=-sys_admin",
                    Path.of(System.getProperty("java.home"), "bin/java").toString(),
                    "--enable-native-access=ALL-UNNAMED",
                    "-cp",
                    System.getProperty("java.class.path"),
                    Probe.class.getName()))
            .redirectErrorStream(true)
            .start();

    assertThat(probe.inputReader().readAllAsString()).endsWith("nice -5\n");
  }

  static final class Probe {
    static void main() throws IOException {
      Priority.raise();
      var _ = Libc.setNiceness(0, 0);
      Priority.raise();
      IO.print(Files.readString(GROUP));
    }
  }
}
