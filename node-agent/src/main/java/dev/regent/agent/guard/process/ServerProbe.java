package dev.regent.agent.guard.process;

import dev.regent.agent.guard.GuardSettings;
import dev.regent.agent.guard.ServerKind;
import dev.regent.agent.guard.core.GuardInput;
import dev.regent.agent.os.PostgresFiles;
import dev.regent.agent.process.ProcessStat;
import dev.regent.agent.process.Processes;
import java.nio.file.Path;
import java.util.List;

/** A look at the data directory: who works there, and whether our server is still in recovery. */
final class ServerProbe {
  private ServerProbe() {}

  /**
   * Looks.
   *
   * @param controlAtStart the control file when our server was started
   */
  static GuardInput.Scanned at(
      Path data, GuardSettings settings, byte[] controlAtStart, long epoch) {
    PostgresFiles files = settings.postgresFiles();
    ServerKind kind = settings.kind();
    boolean signal = !files.notExists(data.resolve(kind.recoveryFile()));
    boolean left = new RecoveryMark(files, data, kind).hasLeftRecovery(controlAtStart);
    List<Long> roots =
        Processes.roots(settings.account().processesIn(data)).stream()
            .map(ProcessStat::pid)
            .toList();
    return new GuardInput.Scanned(epoch, roots, signal && !left);
  }
}
