package dev.regent.agent.engine.postgres.archive;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.server.ControlFile;
import dev.regent.agent.engine.postgres.server.PeriodicChecks;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.postgres.wal.SetAsideWal;
import dev.regent.agent.engine.postgres.wal.TimelineHistory;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.SystemId;
import dev.regent.protocol.report.WarningCode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Archives the WAL files that are left over from earlier timelines, and reports them in the status
 * (D3). {@link UnarchivedWal} keeps these files outside the data directory. The archiving runs in a
 * background thread, which exists only while there are such files.
 */
public final class BacklogArchiver implements PeriodicChecks.Check, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(BacklogArchiver.class);
  private static final Duration RETRY = Duration.ofSeconds(5);
  private static final Duration IDLE_PACE = Duration.ofSeconds(10);
  private static final Duration ANSWER = Duration.ofSeconds(30);

  /**
   * How long kept files may wait before a warning is raised, unless archiving them has failed. Most
   * role changes briefly leave a few such files.
   */
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private final ServerContext server;
  private final UnarchivedWal kept;

  /**
   * The session in which {@code archive_mode} was found not to be "on". Only a restart changes that
   * setting, and a restart ends the session, so the setting is not read again in this session.
   */
  private Optional<SqlSession> withoutArchive = Optional.empty();

  private boolean isIdle;
  private long lastEmpty;
  private volatile Optional<Long> failedAt = Optional.empty();
  private volatile Optional<Thread> worker = Optional.empty();
  private volatile Optional<Obstacle> obstacle = Optional.empty();
  private volatile Optional<Endpoint> followed = Optional.empty();

  private record Obstacle(Path file, String advice) {}

  public BacklogArchiver(ServerContext server, UnarchivedWal kept) {
    this.server = server;
    this.kept = kept;
    this.lastEmpty = server.waits().now();
  }

  /** Sets the primary that this node follows, which may be at another site. */
  public void follow(Endpoint primary) {
    followed = Optional.of(primary);
  }

  @Override
  public void run(SqlSession session) throws JobFailed, IOException {
    if (isIdle
        && withoutArchive.equals(Optional.of(session))
        && !server.waits().passed(lastEmpty, IDLE_PACE)) {
      return;
    }
    String warning = (keptWarning() + " " + setAsideWarning()).strip();
    server
        .warnings()
        .set(WarningCode.UNARCHIVED_WAL, Optional.of(warning).filter(text -> !text.isEmpty()));
    boolean isBusy = worker.filter(Thread::isAlive).isPresent();
    boolean isDue = failedAt.map(at -> server.waits().passed(at, RETRY)).orElse(true);
    try {
      if (!withoutArchive.equals(Optional.of(session))) {
        collect(session);
      }
    } finally {
      boolean hasFiles = kept.exists();
      isIdle = warning.isEmpty() && !hasFiles;
      if (!isBusy && isDue && hasFiles) {
        worker = Optional.of(server.writers().start("wal-backlog", this::work));
      }
    }
  }

  private void collect(SqlSession session) throws JobFailed, IOException {
    List<String> row = session.row("SELECT current_setting('archive_mode'), pg_is_in_recovery()");
    if (!row.getFirst().equals("on")) {
      // There is nothing to collect. With "off" nothing is archived, and with "always" a standby
      // itself keeps and archives what it receives.
      withoutArchive = Optional.of(session);
    } else if (row.get(1).equals("f") && server.files().exists(server.layout().archivedNote())) {
      ArchivePosition position = new ArchivePosition(server);
      kept.keepReceived(position.unknown(session));
      position.forget();
    }
  }

  private void work() {
    try (SqlSession session = server.sessions().fresh()) {
      session.answerWithin(ANSWER);
      archiveAll(session);
      kept.removeIfEmpty();
    } catch (JobFailed | IOException | RuntimeException failed) {
      failedAt = Optional.of(server.waits().now());
      LOG.warn("Could not archive the WAL of earlier timelines: {}", failed.getMessage());
    }
  }

  /**
   * Archives the kept files, and stops at the first failure. The next call begins after the failed
   * file, so that this file cannot block the others.
   */
  private void archiveAll(SqlSession session) throws JobFailed, IOException {
    List<Path> files = new ArrayList<>(kept.listForArchiving());
    obstacle.ifPresent(last -> Collections.rotate(files, -1 - files.indexOf(last.file())));
    SystemId systemId =
        ControlFile.systemIdOf(server.files(), server.layout().data())
            .orElseThrow(() -> new IOException("pg_control cannot be read"));
    ArchiveAttempt attempt = new ArchiveAttempt(server, kept, session, systemId);
    for (Path file : files) {
      Optional<TimelineHistory> history = primarysHistory(session);
      if (history.isEmpty()) {
        return;
      }
      Optional<String> advice =
          server.files().exists(file) ? attempt.run(file, history.get()) : Optional.empty();
      obstacle = advice.map(text -> new Obstacle(file, text));
      if (advice.isPresent()) {
        failedAt = Optional.of(server.waits().now());
        return;
      }
    }
    obstacle = Optional.empty();
  }

  /**
   * Returns the current primary's timeline history, or empty if that primary is unknown. Only this
   * history shows whether a kept file is still needed, or holds WAL that a later failover has
   * discarded.
   */
  private Optional<TimelineHistory> primarysHistory(SqlSession session) throws JobFailed {
    if (!session.isTrue("SELECT pg_is_in_recovery()")) {
      return Optional.of(TimelineHistory.ofPrimary(session));
    }
    Optional<Endpoint> primary = followed;
    if (primary.isEmpty()) {
      return Optional.empty();
    }
    try (SqlSession remote = server.sessions().remote(primary.get())) {
      return remote.isTrue("SELECT pg_is_in_recovery()")
          ? Optional.empty()
          : Optional.of(TimelineHistory.ofPrimary(remote));
    }
  }

  private String keptWarning() throws IOException {
    int count = kept.exists() ? kept.list().size() : 0;
    if (count == 0) {
      lastEmpty = server.waits().now();
    }
    if (count == 0 || (obstacle.isEmpty() && !server.waits().passed(lastEmpty, PATIENCE))) {
      return "";
    }
    return "%s holds %s WAL files that are not known to be archived; a restore may need them. %s"
        .formatted(
            kept.directory(),
            ArchiverHealth.roughly(count),
            obstacle
                .map(Obstacle::advice)
                .orElse("If their number does not fall, see Regent's log on this node."));
  }

  private String setAsideWarning() throws IOException {
    Path aside = new SetAsideWal(server.layout()).directory();
    return server.files().holdsNothing(aside)
        ? ""
        : aside
            + " holds unarchived WAL that is not part of the current history; move or delete it.";
  }

  @Override
  public void close() {
    worker.ifPresent(Thread::interrupt);
  }
}
