package dev.regent.simulation.harness.cluster;

import dev.regent.protocol.NodeId;
import java.nio.file.Path;

/**
 * The location of a node's files.
 *
 * @param run the run directory, which must be short because a socket's path has a length limit
 */
public record NodeFiles(NodeId id, Path directory, Path run) {

  public Path configuration() {
    return directory.resolveSibling(id + ".conf");
  }

  public Path data() {
    return directory.resolve("data");
  }

  public Path state() {
    return directory.resolve("state");
  }

  public Path log() {
    return directory.resolve("log");
  }

  /** Returns the file that receives the daemon's output. */
  public Path daemonLog() {
    return log().resolve("daemon.log");
  }

  /** Returns the daemon's PID file, by which a later demo finds a leftover daemon. */
  public Path daemonPid() {
    return directory.resolve("daemon.pid");
  }

  /** Returns the directory from which PostgreSQL reads the settings that Regent generates. */
  Path serverRun() {
    return run.resolve(ClusterPlan.DATABASE).resolve("postgres");
  }

  /** Returns the file in which the guard records its PID and start time. */
  Path guardLock() {
    return data().resolveSibling("data.guard.lock");
  }
}
