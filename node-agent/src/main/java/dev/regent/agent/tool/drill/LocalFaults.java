package dev.regent.agent.tool.drill;

import dev.regent.agent.daemon.LocalServer;
import dev.regent.agent.daemon.startup.Refused;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.process.DataProcesses;
import dev.regent.agent.guard.GuardFiles;
import dev.regent.agent.guard.client.GuardStopper;
import dev.regent.agent.linux.process.Libc;
import dev.regent.agent.tool.doctor.RunningNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Injects faults into this machine's processes. A drill cannot do that on other machines, because
 * nothing in Regent's API can kill a process.
 */
public final class LocalFaults {
  private final LocalServer server;
  private Optional<Long> frozenDaemon = Optional.empty();

  public LocalFaults(LocalServer server) {
    this.server = server;
  }

  void killPostmaster() throws DrillFailed {
    try {
      new DataProcesses(Layout.of(server.engine())).signalPostmaster(Libc.SIGKILL);
    } catch (Refused refused) {
      throw new DrillFailed("the postmaster cannot be found: " + refused.getMessage(), refused);
    }
  }

  /**
   * Kills the guard, and PostgreSQL with it. The daemon is frozen first, so that it can neither
   * report the loss nor be restarted. The other nodes then have to wait for the lease to expire.
   */
  synchronized void loseDaemonAndGuard() throws DrillFailed {
    frozenDaemon = daemon();
    if (frozenDaemon.isEmpty() || !Libc.kill(frozenDaemon.get(), Libc.SIGSTOP)) {
      throw new DrillFailed("the daemon of this node cannot be found; see systemctl status regent");
    }
    try {
      GuardStopper.kill(new GuardFiles(server.guard()));
    } catch (IOException failed) {
      throw new DrillFailed("the guard cannot be killed: " + failed.getMessage(), failed);
    }
  }

  private Optional<Long> daemon() {
    return RunningNode.daemon(Path.of(server.settings().local().stateDirectory()), Path.of("/"));
  }

  /** Kills a frozen daemon, so that its supervisor starts a new one. */
  public synchronized void restartFrozenDaemon() {
    frozenDaemon
        .filter(pid -> daemon().equals(Optional.of(pid)))
        .ifPresent(pid -> Libc.kill(pid, Libc.SIGKILL));
    frozenDaemon = Optional.empty();
  }
}
