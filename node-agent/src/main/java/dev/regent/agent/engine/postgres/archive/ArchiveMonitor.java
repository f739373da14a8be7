package dev.regent.agent.engine.postgres.archive;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.postgres.wal.ArchiveStatus;
import dev.regent.agent.engine.postgres.wal.SkippedTimelines;
import dev.regent.agent.linux.process.Libc;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.report.WarningCode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Warns when WAL does not reach the archive. PostgreSQL reports that only in its log, and keeps the
 * waiting segments until the volume is full. The check uses the session of the health probes.
 */
public final class ArchiveMonitor {
  private static final Duration INTERVAL = Duration.ofSeconds(10);
  private static final String QUERY =
      "SELECT current_setting('archive_mode'), archived_count, coalesce(last_failed_wal, ''),"
          + " coalesce(last_failed_time > coalesce(last_archived_time, '-infinity'), false),"
          + " current_setting('archive_command') <> ''"
          + " OR coalesce(current_setting('archive_library', true), '') <> ''"
          + " FROM pg_stat_archiver";

  private final ServerContext server;
  private final ArchiveStatus status;
  private final SkippedTimelines skipped;
  private final ForeignTimelines foreign;
  private Optional<Long> lookedAt = Optional.empty();
  private Optional<ArchiverHealth> health = Optional.empty();

  public ArchiveMonitor(ServerContext server) {
    this.server = server;
    this.status = new ArchiveStatus(server.layout().wal(), server.files());
    this.skipped = new SkippedTimelines(server.layout(), server.files());
    this.foreign = new ForeignTimelines(server);
  }

  /** Returns the highest timeline above this server's own that was found in the archive. */
  public Optional<TimelineId> archivedTimeline() {
    return foreign.highest();
  }

  public void close() {
    foreign.forget();
  }

  public void lookSometimes(SqlSession session, boolean inRecovery) {
    if (lookedAt.isPresent() && !server.waits().passed(lookedAt.get(), INTERVAL)) {
      return;
    }
    lookedAt = Optional.of(server.waits().now());
    server
        .checks()
        .run(
            "WAL archiving",
            () -> server.warnings().set(WarningCode.ARCHIVING, look(session, inRecovery)));
  }

  private Optional<String> look(SqlSession session, boolean inRecovery)
      throws JobFailed, IOException {
    List<String> row = session.row(QUERY);
    String mode = row.getFirst();
    if (mode.equals("off")) {
      foreign.forget();
    } else {
      foreign.searchIfDue(session, inRecovery);
    }
    boolean isAtWork = mode.equals("always") || (mode.equals("on") && !inRecovery);
    if (!isAtWork) {
      health = Optional.empty();
      return Optional.empty();
    }
    if (health.isEmpty()) {
      skipped.offer();
    }
    long archived = Long.parseLong(row.get(1));
    skipped.tryAgain(archived);
    boolean isFailing = row.get(3).equals("t") && !skipped.isRefused(row.get(2), archived);
    ArchiverHealth.Look look =
        new ArchiverHealth.Look(
            Duration.ofNanos(server.waits().now()),
            archived,
            isFailing ? Optional.of(row.get(2)) : Optional.empty(),
            row.get(4).equals("t"),
            status.waiting(ArchiverHealth.ENOUGH));
    health = Optional.of(health.map(before -> before.next(look)).orElse(ArchiverHealth.of(look)));
    return health
        .get()
        .problem()
        .map(what -> what + "; see " + server.settings().logFile() + " on this node");
  }

  /**
   * Wakes the archiver, which would otherwise check again only after a minute. PostgreSQL 13 does
   * not list the archiver's process, so this has no effect there.
   */
  public static void wakeArchiver(ServerContext server, SqlSession session) throws JobFailed {
    session
        .rows("SELECT pid FROM pg_stat_activity WHERE backend_type = 'archiver'")
        .forEach(row -> server.processes().signal(Long.parseLong(row.getFirst()), Libc.SIGHUP));
  }
}
