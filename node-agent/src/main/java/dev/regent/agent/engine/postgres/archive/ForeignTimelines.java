package dev.regent.agent.engine.postgres.archive;

import dev.regent.agent.engine.postgres.backup.BackupFailed;
import dev.regent.agent.engine.postgres.backup.PgBackRest;
import dev.regent.agent.engine.postgres.backup.Repository;
import dev.regent.agent.engine.postgres.job.BackgroundTask;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.process.Tool;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.postgres.wal.FlushPosition;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.report.WarningCode;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/**
 * Looks for timelines that another server has put into the WAL archive, such as a restored copy
 * that still archives (A3). It reads the archive on a thread of its own, so nothing waits for it.
 *
 * <p>Every node reports the highest number that it finds, so that the ledger reserves a higher one
 * (S5). Only the primary warns, because a standby may simply not have reached a real timeline yet.
 */
final class ForeignTimelines {
  private static final String SUBJECT = "the timelines in the WAL archive";
  private static final Tool TOOL = Tool.other("archive-check");
  private static final Duration INTERVAL = Duration.ofSeconds(30);

  /** The most history files that one search reads. */
  private static final int MOST_FILES = 100;

  private static final String STOP_IT =
      " This happens when a restored copy runs with archiving on. Turn archive_mode off there.";

  private final ServerContext server;
  private final BackgroundTask search = new BackgroundTask("archive-timelines");
  private Optional<Long> searchedAt = Optional.empty();
  private volatile Optional<Position> latest = Optional.empty();
  private volatile Optional<TimelineId> highest = Optional.empty();

  private record Position(TimelineId timeline, boolean isPrimary) {}

  ForeignTimelines(ServerContext server) {
    this.server = server;
  }

  /** Returns the highest timeline above this server's own that the last search found. */
  Optional<TimelineId> highest() {
    return highest;
  }

  /** Starts a search if one is due. Call this only for a server whose archive_mode is not off. */
  void searchIfDue(SqlSession walSender, boolean inRecovery) throws JobFailed, IOException {
    Position position = new Position(FlushPosition.identify(walSender).timeline(), !inRecovery);
    if (!latest.equals(Optional.of(position))) {
      forget();
      latest = Optional.of(position);
    }
    if (search.isRunning()
        || searchedAt.filter(at -> !server.waits().passed(at, INTERVAL)).isPresent()) {
      return;
    }
    searchedAt = Optional.of(server.waits().now());
    Optional<RestoreCommand> command = command(walSender);
    if (command.isPresent()) {
      search.startUnlessRunning(
          () -> server.checks().run(SUBJECT, () -> search(command.get(), position)));
    } else {
      server.warnings().set(WarningCode.FOREIGN_TIMELINE, Optional.empty());
    }
  }

  /** Ends a running search and the warning, because the server's role or timeline has changed. */
  synchronized void forget() {
    search.cancel();
    latest = Optional.empty();
    searchedAt = Optional.empty();
    server.warnings().set(WarningCode.FOREIGN_TIMELINE, Optional.empty());
  }

  /** Regent's own backups are preferred, because the server archives there if they are set up. */
  private Optional<RestoreCommand> command(SqlSession session) throws JobFailed, IOException {
    Optional<String> repository = server.files().read(server.layout().repository());
    if (repository.isEmpty()) {
      return RestoreCommand.of(server, session.value(RestoreCommand.CONFIGURED), TOOL);
    }
    try {
      PgBackRest tool =
          PgBackRest.current(server.settings(), Repository.fromStored(repository.get()));
      return RestoreCommand.of(server, tool.restoreCommand(server.layout().data()), TOOL);
    } catch (BackupFailed unreadable) {
      throw new IOException(unreadable.reason(), unreadable);
    }
  }

  /** Searches number by number, as PostgreSQL does when it chooses a timeline. */
  private void search(RestoreCommand command, Position position) throws JobFailed, IOException {
    TimelineId own = position.timeline();
    TimelineId newest = own;
    while (newest.number() - own.number() < MOST_FILES
        && command.history(newest.next()).isPresent()) {
      newest = newest.next();
      highest = Optional.of(newest);
    }
    highest = Optional.of(newest).filter(found -> !found.equals(own));
    if (position.isPrimary()) {
      boolean isTaken = command.contradicts(new FlushPosition(server.layout()).history(own), own);
      report(position, isTaken ? Optional.of(taken(own)) : highest.map(found -> above(own, found)));
    }
  }

  private synchronized void report(Position position, Optional<String> warning) {
    if (latest.equals(Optional.of(position))) {
      server.warnings().set(WarningCode.FOREIGN_TIMELINE, warning);
    }
  }

  private static String above(TimelineId own, TimelineId found) {
    return ("The WAL archive has timeline %s, but the cluster is on timeline %s. A restore to the"
                + " latest timeline could return another server's data.")
            .formatted(found, own)
        + STOP_IT
        + " Then move the files of the timelines above %s out of the archive.".formatted(own);
  }

  private static String taken(TimelineId own) {
    return ("The WAL archive has another server's timeline %s, and the cluster uses the same"
                + " number. Its WAL cannot be archived or restored reliably.")
            .formatted(own)
        + STOP_IT
        + " Then move the files whose names begin with %08X out of the archive, and take a new base"
            .formatted(own.number())
        + " backup.";
  }
}
