package dev.regent.agent.postgres.server;

import dev.regent.agent.postgres.job.JobFailed;
import dev.regent.agent.process.Libc;
import java.io.IOException;
import java.time.Duration;

/** Stops the server with a fast shutdown. */
public final class FastShutdown {
  private static final Duration STEP = Duration.ofMillis(5);
  private static final Duration PATIENCE = Duration.ofSeconds(5);

  private FastShutdown() {}

  /**
   * Stops the server fast; returns whether no process was left within the bound. PostgreSQL waits,
   * up to authentication_timeout, for clients that connected too late, or when there were too many,
   * and say nothing; it sends their processes no signal. Once all is on disk they get theirs here.
   */
  public static boolean stop(ServerContext server, Duration bound) throws JobFailed, IOException {
    server.sessions().dropWorking();
    server.processes().signalPostmaster(Libc.SIGINT);
    return server.waits().until(() -> isOver(server), STEP, bound);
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
    return server.processes().left().isEmpty();
  }
}
