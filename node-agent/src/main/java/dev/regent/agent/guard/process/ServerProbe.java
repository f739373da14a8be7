package dev.regent.agent.guard.process;

import dev.regent.agent.guard.GuardSettings;
import dev.regent.agent.guard.ServerKind;
import dev.regent.agent.guard.core.GuardInput;
import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.agent.linux.process.ProcessStat;
import dev.regent.agent.linux.process.Processes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Finds out which processes work in the data directory, and whether the server is still in
 * recovery.
 *
 * <p>A scan of all processes gets more expensive with every database session. Another postmaster
 * would have to replace {@code postmaster.pid}, so most scans are skipped while that file names the
 * known postmaster and that process is alive. Fencing does not use this class, and always scans.
 */
final class ServerProbe {
  private static final int PROBES_PER_SCAN = 10;

  private List<ProcessStat> roots = List.of();
  private long scannedEpoch;
  private int probesSinceScan;

  /**
   * Probes the directory.
   *
   * @param controlAtStart the control file's content when the guard started its server
   */
  GuardInput.Scanned at(Path data, GuardSettings settings, byte[] controlAtStart, long epoch) {
    PostgresFiles files = settings.postgresFiles();
    ServerKind kind = settings.kind();
    boolean signal = !files.notExists(data.resolve(kind.recoveryFile()));
    boolean left = new RecoveryMark(files, data, kind).hasLeftRecovery(controlAtStart);
    if (epoch != scannedEpoch
        || ++probesSinceScan >= PROBES_PER_SCAN
        || !isUnchanged(files, data)) {
      roots = Processes.roots(settings.account().processesIn(data));
      scannedEpoch = epoch;
      probesSinceScan = 0;
    }
    return new GuardInput.Scanned(
        epoch, roots.stream().map(ProcessStat::pid).toList(), signal && !left);
  }

  private boolean isUnchanged(PostgresFiles files, Path data) {
    try {
      return roots.size() == 1
          && Processes.isAlive(roots.getFirst().pid(), roots.getFirst().startTicks())
          && files
              .read(data.resolve("postmaster.pid"))
              .orElse("")
              .startsWith(roots.getFirst().pid() + "\n");
    } catch (IOException unreadable) {
      return false;
    }
  }
}
