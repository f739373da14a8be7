package dev.regent.agent.engine.postgres.recovery;

import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.config.load.TextFile;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.report.WarningCode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shows the last log line of a server that has been starting for a long time. Such a server cannot
 * be queried with SQL, and it may be waiting for something that never comes.
 */
public final class SlowStartWatch {
  private static final Logger LOG = LoggerFactory.getLogger(SlowStartWatch.class);

  /** An ordinary recovery takes less than this. */
  private static final Duration LONG = Duration.ofSeconds(20);

  private static final Duration PACE = Duration.ofSeconds(10);

  private static final int TAIL_BYTES = 8192;

  /**
   * Matches the log lines that are skipped: refused logins, empty lines, and lines that continue an
   * earlier message.
   */
  private static final Pattern NEEDLESS =
      Pattern.compile(
          ".*(FATAL: {2}the database system is|DETAIL: |HINT: |STATEMENT: |CONTEXT: ).*|\\s.*|");

  private final ServerContext server;
  private Optional<Long> since = Optional.empty();
  private Optional<Long> told = Optional.empty();

  public SlowStartWatch(ServerContext server) {
    this.server = server;
  }

  /** Updates the warning about a slow start. Called after each probe. */
  public void saw(PostgresStatus status) {
    if (status != PostgresStatus.STARTING) {
      if (told.isPresent()) {
        tell(Optional.empty());
      }
      since = Optional.empty();
      told = Optional.empty();
    } else if (since.isEmpty()) {
      since = Optional.of(server.waits().now());
    } else if (server.waits().passed(since.get(), LONG)
        && told.filter(last -> !server.waits().passed(last, PACE)).isEmpty()) {
      told = Optional.of(server.waits().now());
      tell(Optional.of(lastWords()));
    }
  }

  private String lastWords() {
    try {
      return lastOf(
          server.files().readTail(server.settings().logFile(), TAIL_BYTES).lines().toList());
    } catch (IOException unreadable) {
      LOG.info("Could not read PostgreSQL's log: {}", TextFile.reason(unreadable));
      return "(unreadable)";
    }
  }

  /** Returns the last line that is informative about the start. */
  static String lastOf(List<String> lines) {
    return lines.reversed().stream()
        .filter(line -> !NEEDLESS.matcher(line).matches())
        .findFirst()
        .orElse("(nothing)");
  }

  private void tell(Optional<String> words) {
    server
        .warnings()
        .set(
            WarningCode.SLOW_START,
            words.map(text ->
                "PostgreSQL is still starting and does not accept connections yet; %s ends with: %s"
                    .formatted(server.settings().logFile(), text)));
  }
}
