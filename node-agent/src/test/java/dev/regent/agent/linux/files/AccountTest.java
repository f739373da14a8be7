package dev.regent.agent.linux.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.regent.agent.linux.process.Killer;
import dev.regent.agent.linux.process.Libc;
import dev.regent.agent.linux.process.ProcessStat;
import dev.regent.agent.linux.process.Processes;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AccountTest {
  private static final Duration BOUND = Duration.ofSeconds(30);

  /** A process ID from a file, or a link in place of the data directory, may name anything. */
  @Test
  void onlyTheUsersOwnProcessesAreSignalled(@TempDir Path directory) throws IOException {
    assumeThat(Account.isRoot()).as("only root acts for another user").isTrue();
    Account postgres = Account.named("postgres");
    try {
      long roots = startOrphan(Account.SELF, directory);
      long own = startOrphan(postgres, directory);
      assertThat(postgres.processesIn(directory)).extracting(ProcessStat::pid).containsExactly(own);

      assertThat(postgres.signal(roots, Libc.SIGKILL)).isFalse();
      postgres.killGroup(roots);
      assertThat(postgres.killAll(directory, Killer.Manner.AT_ONCE, BOUND).isGone()).isTrue();

      assertThat(Processes.in(directory)).extracting(ProcessStat::pid).containsExactly(roots);
    } finally {
      Killer.killAll(directory, Killer.Manner.AT_ONCE, BOUND);
    }
  }

  private static long startOrphan(Account account, Path directory) throws IOException {
    List<String> command = new ArrayList<>(List.of("setsid", "--fork"));
    command.addAll(account.commandPrefix());
    command.addAll(List.of("sh", "-c", "echo $$; exec sleep 600 >&- 2>&-"));
    // The shell outlives its child, so that the JDK keeps the pipe open until the line is read.
    command.addAll(0, List.of("sh", "-c", "\"$@\" | cat", "sh"));
    Process starter = new ProcessBuilder(command).directory(directory.toFile()).start();
    try (BufferedReader output = starter.inputReader()) {
      long pid = Long.parseLong(output.readLine());
      starter.onExit().join();
      return pid;
    }
  }
}
