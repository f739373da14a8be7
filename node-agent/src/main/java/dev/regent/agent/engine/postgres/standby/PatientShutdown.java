package dev.regent.agent.engine.postgres.standby;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.process.WorkWatch;
import dev.regent.agent.engine.postgres.server.FastShutdown;
import dev.regent.agent.engine.postgres.server.ServerContext;
import java.io.IOException;
import java.time.Duration;

/**
 * Stops a standby cleanly, and waits for its last restartpoint for as long as that makes progress.
 */
public record PatientShutdown(ServerContext server) {
  private static final Duration STEP = Duration.ofSeconds(1);
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  /** Returns false if the shutdown made no progress, so that the server had to be killed. */
  public boolean stopOrKill() throws JobFailed, IOException {
    WorkWatch work = new WorkWatch(server.waits(), server.processes()::left, PATIENCE);
    while (!FastShutdown.stop(server, STEP)) {
      if (work.hasStalled()) {
        server.kill();
        return false;
      }
    }
    return true;
  }
}
