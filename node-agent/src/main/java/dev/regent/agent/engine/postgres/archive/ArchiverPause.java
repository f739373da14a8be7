package dev.regent.agent.engine.postgres.archive;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.linux.process.Libc;
import dev.regent.protocol.report.ProblemCode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;

/**
 * Keeps a slow WAL archiver from prolonging a switchover. PostgreSQL archives every waiting segment
 * and its last one before it exits, while no node accepts writes.
 *
 * <p>So the backlog is archived first, while the primary still serves. A slow archiver then gets
 * SIGTERM, after which it finishes its current file and starts no other. The new primary archives
 * the remaining segments ({@link ArchivePosition}). If the switchover does not take place, {@link
 * #resume} makes the paused archiver exit, and the postmaster starts a new one. Without that call,
 * the same happens by itself within two minutes.
 *
 * <p>Source: pgarch_MainLoop and pgarch_ArchiverCopyLoop in pgarch.c.
 */
public final class ArchiverPause {
  private static final Duration QUICK = Duration.ofMillis(100);
  private static final Duration LIMIT = Duration.ofSeconds(40);
  private static final Duration STEP = Duration.ofMillis(20);

  private final ServerContext server;
  private OptionalLong paused = OptionalLong.empty();

  public ArchiverPause(ServerContext server) {
    this.server = server;
  }

  /**
   * Waits until all WAL written so far is archived, and returns whether that was slow or failed. A
   * failing archive does not block the switchover, because it may be the reason for the switchover.
   */
  public boolean drain(Job.StopForSwitchover job) throws JobFailed, IOException {
    if (!server
        .sql()
        .isTrue(
            "SELECT current_setting('archive_mode') <> 'off'"
                + " AND (current_setting('archive_command') <> ''"
                + " OR coalesce(current_setting('archive_library', true), '') <> '')")) {
      return false;
    }
    String failures = server.sql().value("SELECT failed_count FROM pg_stat_archiver");
    String last = ArchiveFlush.switchWal(server.sql(), LIMIT);
    long start = server.waits().now();
    boolean ended =
        server.waits().until(() -> isArchived(last) || hasFailed(failures), STEP, LIMIT);
    if (!ended && !job.immediateOnBound()) {
      throw behind();
    }
    boolean isSlow = !isArchived(last) || server.waits().passed(start, QUICK);
    // Commit once more, because recovery recognizes a time target only when it finds a later
    // commit. If a major upgrade follows, no further commit of this version is archived. Without
    // this one, a restore could not reach the latest time that the archive covers.
    server.sql().runWithin(LIMIT, "SELECT txid_current()");
    return isSlow;
  }

  private boolean isArchived(String segment) throws JobFailed {
    return ArchiveFlush.isArchived(server.sql(), segment);
  }

  private boolean hasFailed(String failures) throws JobFailed {
    return server.sql().isTrue("SELECT failed_count > ? FROM pg_stat_archiver", failures);
  }

  /**
   * Tells the archiver to start no further file, and waits until it is idle unless the job may stop
   * the server immediately. This has no effect in PostgreSQL 13, which does not list its archiver.
   */
  public void pause(Job.StopForSwitchover job) throws JobFailed, IOException {
    for (List<String> archiver :
        server.sql().rows("SELECT pid FROM pg_stat_activity WHERE backend_type = 'archiver'")) {
      paused = OptionalLong.of(Long.parseLong(archiver.getFirst()));
      server.processes().signal(paused.getAsLong(), Libc.SIGTERM);
    }
    if (!job.immediateOnBound() && !server.waits().until(this::isIdle, STEP, LIMIT)) {
      throw behind();
    }
  }

  /** Makes a paused archiver exit, so that the postmaster starts a new one. */
  public void resume() {
    paused.ifPresent(pid -> server.processes().signal(pid, Libc.SIGUSR2));
  }

  private boolean isIdle() throws JobFailed {
    return server
        .sql()
        .isTrue(
            "SELECT count(*) = 0 FROM pg_stat_activity WHERE backend_type = 'archiver'"
                + " AND wait_event IS DISTINCT FROM 'ArchiverMain'");
  }

  private static JobFailed behind() {
    return JobFailed.retry(
        ProblemCode.ARCHIVER_BEHIND,
        "The WAL archiver did not catch up within %d s, so the primary keeps serving."
                .formatted(LIMIT.toSeconds())
            + " Check archive_command, and switch over when pg_stat_archiver shows no backlog.");
  }
}
