package dev.regent.agent.guard.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.regent.agent.linux.files.Account;
import dev.regent.agent.linux.files.TestFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class MemoryProtectionTest {
  private static final int BYTES = 64 << 20;

  @Test
  void postgresThreadsCanAllocateUnderTheUsualLimitOnLockedMemory() throws Exception {
    assumeThat(Account.isRoot()).as("only root locks its memory").isTrue();

    Process probe =
        new ProcessBuilder(
                "prlimit",
                "--memlock=65536",
                ProcessHandle.current().info().command().orElseThrow(),
                "--enable-native-access=ALL-UNNAMED",
                "-XX:+SuppressFatalErrorMessage",
                "-cp",
                System.getProperty("java.class.path"),
                Probe.class.getName())
            .redirectErrorStream(true)
            .start();
    String output = new String(probe.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

    assertThat(probe.waitFor()).as(output).isZero();
    assertThat(output).contains("allocated " + BYTES).containsPattern("VmLck:\\s+[1-9]");
  }

  /** Protects itself as the guard does, and then needs new memory as PostgreSQL's user. */
  static final class Probe {
    private Probe() {}

    public static void main(String[] arguments) throws IOException {
      MemoryProtection.apply();
      System.out.println("allocated " + TestFiles.allocateAsPostgres(BYTES));
      System.out.println(Files.readString(Path.of("/proc/self/status")));
    }
  }
}
