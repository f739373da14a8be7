package dev.regent.agent.engine.postgres.server;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.process.DataProcesses;
import dev.regent.agent.engine.postgres.process.ProcessExitWatch;
import dev.regent.agent.linux.process.Libc;
import dev.regent.protocol.report.ProblemCode;
import dev.regent.protocol.text.DurationFormat;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stops the server with a fast shutdown. */
public final class FastShutdown {
  private static final Logger LOG = LoggerFactory.getLogger(FastShutdown.class);
  private static final Duration STEP = Duration.ofMillis(2);
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);
  private static final Duration RESTART_LIMIT = Duration.ofMinutes(1);
  private static final Duration PATIENCE = Duration.ofSeconds(5);

  private FastShutdown() {}

  /**
   * Performs a fast shutdown, and returns whether all processes exited within the bound.
   *
   * <p>PostgreSQL does not signal the processes of clients that connected after the shutdown began,
   * or when the server was full. If such a client stays silent, the shutdown waits for up to
   * authentication_timeout. This method therefore terminates those processes once everything is on
   * disk.
   */
  public static boolean stop(ServerContext server, Duration bound) throws JobFailed, IOException {
    server.sessions().dropWorking();
    Optional<DataProcesses.Identity> postmaster = server.processes().postmaster();
    server.processes().signalPostmaster(Libc.SIGINT);
    Optional<Thread> exit = postmaster.map(one -> ProcessExitWatch.start(one.pid(), () -> {}));
    try {
      return server
          .waits()
          .until(
              () -> {
                // A server that is just being started has not written postmaster.pid yet.
                exit.ifPresentOrElse(
                    FastShutdown::awaitBriefly,
                    () -> server.processes().signalPostmaster(Libc.SIGINT));
                return isOver(server);
              },
              STEP,
              bound);
    } finally {
      exit.ifPresent(Thread::interrupt);
    }
  }

  private static void awaitBriefly(Thread exit) {
    try {
      var _ = exit.join(CHECK_INTERVAL);
    } catch (InterruptedException cancelled) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Stops the server, and changes to an immediate shutdown if a primary has not even begun its
   * shutdown checkpoint within the bound. A commit that waits for an absent standby would delay
   * that checkpoint forever (S6). Returns whether the server has stopped.
   */
  public static boolean stopDespiteSessions(ServerContext server, Duration bound)
      throws JobFailed, IOException {
    if (stop(server, bound)) {
      return true;
    }
    if (!ControlFile.isInProduction(server.layout())) {
      return false;
    }
    LOG.warn(
        "Sessions have held up the fast shutdown for {}; changing to an immediate shutdown",
        DurationFormat.of(bound));
    server.processes().signalPostmaster(Libc.SIGQUIT);
    return server.waits().until(() -> isOver(server), STEP, PATIENCE.multipliedBy(2));
  }

  /**
   * Stops the server, or fails if it is still shutting down after {@link #RESTART_LIMIT}, because
   * its shutdown checkpoint or its archiver needs more time.
   */
  public static void forRestart(ServerContext server) throws JobFailed, IOException {
    if (!stopDespiteSessions(server, RESTART_LIMIT)) {
      throw JobFailed.retry(
          ProblemCode.STILL_STOPPING,
          "PostgreSQL is still shutting down after " + DurationFormat.of(RESTART_LIMIT));
    }
  }

  /** Stops the server, and kills it if that takes long. */
  public static void stopOrKill(ServerContext server) throws JobFailed, IOException {
    if (!stop(server, PATIENCE)) {
      server.kill();
    }
  }

  private static boolean isOver(ServerContext server) {
    if (ControlFile.isShutDown(server.layout())) {
      server
          .processes()
          .waitingForClients()
          .forEach(pid -> server.processes().signal(pid, Libc.SIGTERM));
    }
    // A scan of all processes would compete with thousands of sessions that are exiting.
    return !server.processes().isStopping() && server.processes().left().isEmpty();
  }
}
