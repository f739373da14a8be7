package dev.regent.agent.engine.postgres.wal;

import dev.regent.agent.engine.postgres.process.DataProcesses;
import dev.regent.agent.linux.process.ProcessStat;
import dev.regent.agent.linux.process.Processes;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * What the kernel shows of a server's startup process and WAL receiver.
 *
 * @param isAsleep whether the startup process is waiting for its latch
 * @param replaying the WAL segment that the startup process has open. It closes the segment when it
 *     has replayed all WAL and has no receiver to wait for.
 * @param receiver the PID of the WAL receiver
 * @param receiving the WAL segment that the receiver has open
 */
public record RecoveryProcesses(
    boolean isAsleep,
    Optional<String> replaying,
    OptionalLong receiver,
    Optional<String> receiving) {

  public static RecoveryProcesses of(DataProcesses processes) {
    List<Long> all = processes.left();
    Optional<Long> startup = DataProcesses.startupAmong(all).findFirst();
    Optional<Long> receiver = DataProcesses.receiversAmong(all).findFirst();
    return new RecoveryProcesses(
        startup.filter(RecoveryProcesses::awaitsLatch).isPresent(),
        startup.flatMap(pid -> Processes.openFile(pid, WalFiles::isSegment)),
        receiver.map(OptionalLong::of).orElse(OptionalLong.empty()),
        receiver.flatMap(pid -> Processes.openFile(pid, WalFiles::isSegment)));
  }

  /** Any sleep counts if the kernel does not tell in which call the process sleeps. */
  private static boolean awaitsLatch(long pid) {
    return ProcessStat.read(pid).filter(ProcessStat::isAsleep).isPresent()
        && DataProcesses.isPolling(pid).orElse(true);
  }
}
