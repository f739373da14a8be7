package dev.regent.agent.engine.postgres.recovery;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.archive.ArchiveGate;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Versions;
import dev.regent.agent.engine.postgres.server.ConfigFiles;
import dev.regent.agent.engine.postgres.server.DataDirectory;
import dev.regent.agent.engine.postgres.server.FastShutdown;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.wal.RecoveryProcesses;
import dev.regent.agent.linux.process.Libc;
import dev.regent.protocol.report.ProblemCode;
import dev.regent.protocol.text.DurationFormat;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * Stops the receipt of WAL durably (S2). Afterwards primary_conninfo is empty on disk, no WAL
 * receiver is running, none can start, and the archive supplies nothing (A3). The marker file that
 * records this promise, the cut, is written last, so that its presence proves all of this.
 */
public record WalReceiverStop(ServerContext server, DataDirectory directory) {
  private static final Duration STEP = Duration.ofMillis(2);
  private static final Duration PATIENCE = Duration.ofMillis(100);
  private static final Duration CONFIRM = Duration.ofMillis(50);
  private static final Duration LIMIT = Duration.ofSeconds(5);

  /**
   * Selects the PIDs of the WAL receivers. It uses neither pg_stat_wal_receiver, which omits a
   * receiver that is connecting, nor pg_stat_activity, which is slow to plan.
   */
  public static final String RECEIVERS =
      "SELECT pid FROM pg_stat_get_activity(NULL) WHERE backend_type = 'walreceiver'";

  public void cut(Job.Cut job) throws JobFailed, IOException {
    if (job.closes() && Versions.reloadsUpstream(server.layout())) {
      server.config().writeHba(false);
    }
    stop();
    directory.markCut(job.revision());
  }

  /**
   * Stops the WAL receiver and removes the upstream from the configuration, but does not write the
   * marker file. PostgreSQL 12 has to be shut down for this, because it cannot reload its upstream.
   */
  public void stop() throws JobFailed, IOException {
    ConfigFiles config = server.config();
    config.writeDynamic(config.dynamic().followingNothing());
    new ArchiveGate(server).close();
    if (server.processes().postmaster().isEmpty()) {
      // The server is not running, so it receives no WAL. Starter.startAlone sets no upstream
      // either.
      return;
    }
    if (!Versions.reloadsUpstream(server.layout())) {
      if (server.isStarting()
          ? config.needsReload()
          : !server.setting("primary_conninfo").isEmpty()) {
        FastShutdown.stopOrKill(server);
      }
    } else if (config.needsReload() || !receivers().isEmpty()) {
      server.reloadSeen();
      endReceiver();
    }
  }

  /**
   * Waits until no WAL receiver runs or can start.
   *
   * <p>The startup process stops the receiver when it next waits for WAL. If replay is paused or
   * blocked by a query, the startup process may never reach that wait, so the receiver is then
   * terminated directly. The startup process may also be about to start a receiver with the old
   * setting. The receiver's absence is therefore checked again, after the startup process was seen
   * asleep or a short wait has passed.
   */
  private void endReceiver() throws JobFailed, IOException {
    long start = server.waits().now();
    boolean gone = server.waits().until(() -> isGone(start), STEP, LIMIT);
    if (!gone) {
      throw JobFailed.retry(
          ProblemCode.RECEIVER_LIVES,
          "the WAL receiver did not stop within " + DurationFormat.of(LIMIT));
    }
    // After this wait, any receiver that was requested earlier has appeared.
    var _ = server.waits().until(this::isAsleep, STEP, CONFIRM);
    if (!server.waits().until(() -> isGone(start), STEP, LIMIT)) {
      throw JobFailed.retry(
          ProblemCode.RECEIVER_LIVES, "the WAL receiver started again after it was stopped");
    }
  }

  /**
   * Returns whether the startup process is sleeping between two attempts to get WAL. It then has no
   * request for a receiver pending, and handles the reload signal before it makes another.
   */
  private boolean isAsleep() throws JobFailed {
    if (server.isStarting()) {
      return RecoveryProcesses.of(server.processes()).isAsleep();
    }
    return server
        .sql()
        .isTrue(
            "SELECT count(*) > 0 FROM pg_stat_get_activity(NULL) WHERE backend_type = 'startup'"
                + " AND wait_event = 'RecoveryRetrieveRetryInterval'");
  }

  private boolean isGone(long start) throws JobFailed {
    List<Long> receivers = receivers();
    if (!receivers.isEmpty() && server.waits().passed(start, PATIENCE)) {
      receivers.forEach(pid -> server.processes().signal(pid, Libc.SIGTERM));
    }
    return receivers.isEmpty();
  }

  private List<Long> receivers() throws JobFailed {
    return server.isStarting()
        ? RecoveryProcesses.of(server.processes()).receiver().stream().boxed().toList()
        : server.sql().rows(RECEIVERS).stream().map(row -> Long.valueOf(row.getFirst())).toList();
  }
}
