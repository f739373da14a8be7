package dev.regent.agent.engine.postgres.restore;

import dev.regent.agent.engine.postgres.backup.BackupFailed;
import dev.regent.agent.engine.postgres.backup.PgBackRest;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.job.Waits;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.protocol.text.DurationFormat;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches WAL segments and timeline history files for a {@link RestoredCopy}. A file counts as
 * missing only if pgBackRest says so, with status 1. Every other failure is retried, and then fails
 * the restore (B6).
 *
 * @param patience for how long one file is retried
 */
record ArchiveFetcher(ServerContext copy, PgBackRest tool, Duration patience) {
  static final Duration PATIENCE = Duration.ofMinutes(2);

  private static final Logger LOG = LoggerFactory.getLogger(ArchiveFetcher.class);
  private static final Duration PAUSE = Duration.ofSeconds(1);

  /**
   * The exit status with which {@code restore_command} gives up. PostgreSQL treats any status up to
   * 125 as a missing file, and exits on a higher one.
   */
  private static final int FATAL_STATUS = 200;

  private static final Pattern GAVE_UP =
      Pattern.compile("could not restore file \"([\\w.]+)\" from archive: [^;]* " + FATAL_STATUS);

  /** Returns the copy's {@code restore_command}. */
  String restoreCommand() {
    return ("end=$(($(date +%%%%s) + %d)); until %s; do test $? = 1 && exit 1;"
            + " test $(date +%%%%s) -lt $end || exit %d; sleep %d; done")
        .formatted(
            patience.toSeconds(),
            tool.restoreCommand(copy.layout().data()),
            FATAL_STATUS,
            PAUSE.toSeconds());
  }

  /**
   * Fails if the log of a server that has exited shows that its {@code restore_command} gave up.
   */
  void requireDelivered(String serverErrors) throws JobFailed {
    Matcher gaveUp = GAVE_UP.matcher(serverErrors);
    if (gaveUp.find()) {
      throw undelivered(
          gaveUp.group(1),
          "%ssee %s"
              .formatted(serverErrors.substring(0, gaveUp.start()), copy.settings().logFile()));
    }
  }

  /** Fetches a file, and returns whether the archive has it. */
  boolean fetch(String name, Path to) throws JobFailed {
    long start = copy.waits().now();
    while (true) {
      try {
        return tool.archiveGet(name, to, copy.layout().data());
      } catch (BackupFailed failed) {
        if (copy.waits().passed(start, patience)) {
          throw undelivered(name, failed.reason());
        }
        Waits.pause(PAUSE);
        LOG.info("Fetching {} from the archive again: {}", name, failed.reason());
      }
    }
  }

  private JobFailed undelivered(String name, String why) {
    return RestoredCopy.failed(
        "the repository did not deliver %s within %s; fix it, and try again: %s"
            .formatted(name, DurationFormat.of(patience), why));
  }
}
