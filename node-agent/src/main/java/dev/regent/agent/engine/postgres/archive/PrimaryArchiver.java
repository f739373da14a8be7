package dev.regent.agent.engine.postgres.archive;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Versions;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.postgres.wal.ArchiveStatus;
import dev.regent.agent.linux.process.Libc;
import dev.regent.agent.linux.process.ProcessStat;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/** Passes single files in pg_wal to a primary's archiver, and waits for the result. */
record PrimaryArchiver(ServerContext server, SqlSession session) {
  private static final Duration STEP = Duration.ofMillis(50);
  private static final Duration LIMIT = Duration.ofMinutes(5);
  private static final Pattern TITLE = Pattern.compile("^postgres: (.*: )?archiver");

  /** The archiver gives up after this many attempts (NUM_ARCHIVE_RETRIES in pgarch.c). */
  private static final int ATTEMPTS = 3;

  enum Result {
    ARCHIVED,
    REFUSED,
    UNKNOWN
  }

  /**
   * Offers a file to the archiver, and waits for the result. If the file is not archived, the offer
   * is withdrawn, because the file would block all later ones.
   */
  Result archive(String name) throws JobFailed, IOException {
    long failures = failures();
    status().offerAgain(name);
    try {
      return await(name, failures);
    } finally {
      if (status().isWaiting(name)) {
        status().settleAll(List.of(name));
        wake();
      }
    }
  }

  /**
   * Returns whether the archive accepts a new segment. If no file is waiting to be archived, it
   * switches WAL to produce one.
   */
  boolean works() throws JobFailed, IOException {
    long failures = failures();
    List<String> waiting = status().waitingFiles();
    if (!waiting.isEmpty()) {
      return await(waiting.getFirst(), failures) == Result.ARCHIVED;
    }
    return await(ArchiveFlush.switchWal(session, SqlSession.ANSWER), failures) == Result.ARCHIVED;
  }

  private Result await(String name, long failures) throws JobFailed, IOException {
    wake();
    boolean ended =
        server
            .waits()
            .until(
                () -> failures() >= failures + ATTEMPTS || !status().isWaiting(name), STEP, LIMIT);
    boolean isDone = status().isDone(name);
    // This query also proves that the server is still running as the primary. A .done file
    // therefore comes from the archiver, and not from this node's rejoining as a standby, which
    // marks waiting files as done too.
    List<String> last =
        session.row("SELECT last_archived_wal, last_failed_wal FROM pg_stat_archiver");
    if (isDone || last.getFirst().equals(name)) {
      return Result.ARCHIVED;
    }
    return ended && status().isWaiting(name) && last.getLast().equals(name)
        ? Result.REFUSED
        : Result.UNKNOWN;
  }

  private long failures() throws JobFailed {
    return Long.parseLong(session.value("SELECT failed_count FROM pg_stat_archiver"));
  }

  /**
   * Wakes the archiver. Before PostgreSQL 14, it can be found only by its process title, and only
   * SIGUSR1 makes it look for work.
   */
  private void wake() throws JobFailed {
    if (Versions.of(server.layout()) < 14) {
      server.processes().left().stream()
          .filter(pid -> ProcessStat.commandLine(pid).filter(TITLE.asPredicate()).isPresent())
          .forEach(pid -> server.processes().signal(pid, Libc.SIGUSR1));
    } else {
      ArchiveMonitor.wakeArchiver(server, session);
    }
  }

  private ArchiveStatus status() {
    return new ArchiveStatus(server.layout().wal(), server.files());
  }
}
