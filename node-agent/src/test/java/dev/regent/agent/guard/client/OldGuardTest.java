package dev.regent.agent.guard.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.guard.GuardFiles;
import dev.regent.agent.guard.GuardSettings;
import dev.regent.agent.guard.ServerKind;
import dev.regent.agent.guard.process.GuardMain;
import dev.regent.agent.linux.files.Account;
import dev.regent.agent.linux.process.ProcessStat;
import dev.regent.protocol.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OldGuardTest {
  @TempDir private Path root;

  /** PostgreSQL's user can write the lock file, and Regent kills the guard that it names. */
  @Test
  void theLockFileCannotNameTheGuardOfAnotherDataDirectory() throws IOException {
    Process guard =
        new ProcessBuilder(
                "sh",
                "-c",
                "echo; read line",
                GuardMain.class.getName(),
                "data=" + root.resolve("one"))
            .start();
    try {
      assertThat(guard.getInputStream().read()).isEqualTo('\n');
      assertThat(OldGuard.living(lockedBy(guard, "one"))).isPresent();
      assertThat(OldGuard.living(lockedBy(guard, "other"))).isEmpty();
    } finally {
      guard.destroyForcibly();
    }
  }

  private GuardFiles lockedBy(Process guard, String name) throws IOException {
    GuardFiles files =
        new GuardFiles(
            new GuardSettings(
                new NodeId("a"),
                root.resolve(name),
                root,
                root,
                Optional.empty(),
                Optional.empty(),
                List.of(),
                ServerKind.POSTGRESQL,
                Account.SELF));
    long started = ProcessStat.read(guard.pid()).orElseThrow().startTicks();
    Files.writeString(files.lock(), guard.pid() + " " + started + "\n");
    return files;
  }
}
