package dev.regent.agent.engine.postgres.commits;

import dev.regent.agent.engine.postgres.server.ServerContext;
import java.io.IOException;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * Detects when a rewind discards commits that clients may have seen. This can happen if a server
 * without the commit library has canceled a commit's wait for the standby.
 */
public record CanceledWaits(ServerContext server) {
  private static final int LOG_TAIL_BYTES = 1 << 20;
  private static final String PROMOTED = "database system is ready to accept connections";
  private static final Pattern CANCELED =
      Pattern.compile("canceling (the )?wait for synchronous replication");

  /**
   * Adds a notice if the log shows a canceled wait since this server's last promotion.
   *
   * @param list the file in which pg_waldump has listed the discarded transactions
   */
  public void noteIfDiscarded(Path list) throws IOException {
    Path file = server.settings().logFile();
    if (!server.files().isRegularFile(file)
        || !server.files().read(list).orElse("").contains("desc: COMMIT")) {
      return;
    }
    String log = server.files().readTail(file, LOG_TAIL_BYTES);
    if (CANCELED.matcher(log).find(Math.max(0, log.lastIndexOf(PROMOTED)))) {
      PossibleLoss.CANCELED_COMMITS.add(
          server,
          ("A rewind discarded commits that clients may have seen, because waits for the standby"
                  + " had been canceled. %s lists them.")
              .formatted(list));
    }
  }
}
