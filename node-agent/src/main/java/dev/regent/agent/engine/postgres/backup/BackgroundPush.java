package dev.regent.agent.engine.postgres.backup;

import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.linux.process.Killer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The processes of pgBackRest's asynchronous archiving. They move out of the data directory and of
 * the server's process group, so they outlive a server that is killed.
 */
public record BackgroundPush(Layout layout) {
  private static final String SPOOL = "pgbackrest-async";
  private static final Duration LIMIT = Duration.ofSeconds(5);

  /** Returns the prefix of the command-line option by which these processes are recognized. */
  String spoolOption() {
    return "--spool-path=" + spool() + "/";
  }

  /** Returns whether the current backup repository has asynchronous archiving turned on. */
  public boolean isEnabled() throws IOException {
    return layout
        .files()
        .read(layout.repository())
        .orElse("")
        .lines()
        .anyMatch("archive-async=y"::equals);
  }

  /**
   * Kills the processes, so that they archive neither WAL that a failover has left out of the new
   * primary's history, nor a file that a rewind overwrites (D3).
   */
  public void stop() throws IOException {
    if (layout.files().exists(spool())) {
      Killer.Outcome outcome = layout.files().account().killAllWith(spoolOption(), LIMIT);
      if (!outcome.isGone()) {
        throw new IOException(
            "pgBackRest's processes %s cannot be killed; check the repository's storage"
                .formatted(outcome.left()));
      }
      layout.files().deleteTree(spool());
    }
  }

  private Path spool() {
    return layout.run().resolve(SPOOL);
  }
}
