package dev.regent.simulation.harness.control;

import dev.regent.agent.linux.process.Killer;
import dev.regent.agent.linux.process.Libc;
import dev.regent.agent.linux.process.ProcessStat;
import dev.regent.agent.linux.process.Processes;
import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.postgres.Server;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Injects faults by sending signals to processes. */
public final class Signals {
  public static final int TERMINATE = 15;
  public static final int INTERRUPT = 2;

  private static final Duration KILL_LIMIT = Duration.ofSeconds(10);

  private Signals() {}

  /** Sends SIGKILL. */
  public static void kill(long process) {
    Libc.kill(process, Libc.SIGKILL);
  }

  /** Sends SIGSTOP, so that the process exists but does nothing. */
  public static void freeze(long process) {
    Libc.kill(process, Libc.SIGSTOP);
  }

  /** Sends SIGCONT. */
  public static void thaw(long process) {
    Libc.kill(process, Libc.SIGCONT);
  }

  /** Returns the postmaster's PID, or empty if it is not running. */
  public static Optional<Long> postmaster(Server server) {
    List<ProcessStat> found = Processes.in(server.dataDirectory());
    return Processes.roots(found).stream()
        .filter(process -> process.command().startsWith("postgres"))
        .map(ProcessStat::pid)
        .findFirst();
  }

  /** Kills only the postmaster, as the OOM killer might. */
  public static void killPostmaster(Server server) {
    kill(
        postmaster(server)
            .orElseThrow(() -> new DrillFailed("no postmaster runs on " + server.node())));
  }

  /** Freezes the postmaster and all its children. */
  public static void freezeAll(Server server) {
    // The second round finds children that were forked during the first.
    for (int round = 0; round < 2; round++) {
      Processes.in(server.dataDirectory()).forEach(process -> freeze(process.pid()));
    }
  }

  /** Resumes the server's processes. Does nothing if they have been killed meanwhile. */
  public static void thawAll(Server server) {
    Processes.in(server.dataDirectory()).forEach(process -> thaw(process.pid()));
  }

  /** Kills all of a node's processes at once, like a power failure. The daemon is not restarted. */
  public static void killNode(RunningCluster cluster, NodeId node) {
    NodeControl control = cluster.control(node);
    control.hold();
    List<Long> processes =
        Stream.concat(control.daemon().stream(), control.guard().stream()).toList();
    // Freeze them first, so that no process can react to the death of another.
    processes.forEach(Signals::freeze);
    cluster.servers().stream()
        .filter(server -> server.node().equals(node))
        .forEach(Signals::freezeAll);
    processes.forEach(Signals::kill);
    cluster.servers().stream()
        .filter(server -> server.node().equals(node))
        .forEach(
            server -> Killer.killAll(server.dataDirectory(), Killer.Manner.AT_ONCE, KILL_LIMIT));
  }
}
