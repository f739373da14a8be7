package dev.regent.simulation.harness.cluster;

import dev.regent.agent.linux.process.Killer;
import dev.regent.agent.linux.process.Libc;
import dev.regent.agent.linux.process.ProcessStat;
import dev.regent.agent.linux.process.Processes;
import dev.regent.protocol.pooler.PoolerPort;
import dev.regent.simulation.harness.control.Signals;
import dev.regent.simulation.harness.os.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * Finds a node's processes by their PID files and working directories. This also finds the
 * processes of a demo that crashed.
 */
public final class NodeProcesses {
  private static final Duration STOP_LIMIT = Duration.ofSeconds(5);
  private static final Duration KILL_LIMIT = Duration.ofSeconds(10);

  private NodeProcesses() {}

  /** Returns the process whose PID and start time the file contains, if it is alive. */
  public static Optional<Long> named(Path file) {
    try {
      String[] fields = Files.readString(file).strip().split(" ", -1);
      return fields.length == 2 && isAlive(fields)
          ? Optional.of(Long.parseLong(fields[0]))
          : Optional.empty();
    } catch (IOException | NumberFormatException notThere) {
      return Optional.empty();
    }
  }

  private static boolean isAlive(String[] fields) {
    return Processes.isAlive(Long.parseLong(fields[0]), Long.parseLong(fields[1]));
  }

  public static Optional<Long> guard(NodeFiles node) {
    return named(node.guardLock());
  }

  /** Stops all processes of a node. Returns whether a daemon, guard or server was running. */
  static boolean end(NodeFiles node) {
    Optional<Long> daemon = named(node.daemonPid());
    daemon.ifPresent(Signals::kill);
    Optional<Long> guard = guard(node);
    // Kill the guard first. It would otherwise kill PostgreSQL when the lease expires, which would
    // require crash recovery.
    guard.ifPresent(Signals::kill);
    for (PoolerPort kind : PoolerPort.values()) {
      Path pooler = node.serverRun().resolveSibling("pooler-" + kind.text());
      Killer.killAll(pooler, Killer.Manner.AT_ONCE, KILL_LIMIT);
    }
    return endPostgres(node) || daemon.isPresent() || guard.isPresent();
  }

  private static boolean endPostgres(NodeFiles node) {
    var found = Processes.in(node.data());
    found.forEach(process -> Signals.thaw(process.pid()));
    Processes.roots(found).stream()
        .map(ProcessStat::pid)
        .forEach(pid -> Libc.kill(pid, Signals.INTERRUPT));
    Await.holds(STOP_LIMIT, () -> Processes.in(node.data()).isEmpty());
    // Kill what remains. Tools that copy or rewind run outside the data directory, so the server's
    // run directory is searched too.
    Killer.killAll(node.data(), Killer.Manner.AT_ONCE, KILL_LIMIT);
    Killer.killAll(node.serverRun(), Killer.Manner.AT_ONCE, KILL_LIMIT);
    return !found.isEmpty();
  }
}
