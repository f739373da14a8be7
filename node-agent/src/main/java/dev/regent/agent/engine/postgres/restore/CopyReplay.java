package dev.regent.agent.engine.postgres.restore;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.job.Waits;
import dev.regent.agent.engine.postgres.server.ControlFile;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.wal.FlushPosition;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.text.DurationFormat;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs the recovery of a {@link RestoredCopy} up to its target, for as long as it makes progress.
 */
record CopyReplay(ServerContext server, CopyServer process) {
  static final Waits.Pace PACE = new Waits.Pace(Duration.ofMillis(150), Duration.ofMinutes(5));

  private static final Pattern LAST_COMMIT =
      Pattern.compile("last completed transaction was at log time ([\\d-]+) ([\\d:.+-]+)");

  /** The state of the copy's replay. Unless it is paused or awaits WAL, its recovery has ended. */
  record Look(boolean isPaused, boolean awaitsWal, Lsn position, Optional<Instant> lastCommit) {}

  /**
   * Starts the server, and returns its state at the target, or nothing if it has exited before.
   *
   * <p>PostgreSQL does not pause at a target if it accepts no connections there (A4). It ends its
   * recovery instead, and then exits because of {@link Isolation#INSPECTION}.
   */
  Optional<Look> run(StopPoint target, TimelineId timeline) throws JobFailed, IOException {
    while (true) {
      process.start(Optional.of(target), timeline);
      await(() -> look().filter(Look::isPaused).isPresent());
      if (!process.needsHigherSettings()) {
        Optional<Look> reached = process.isRunning() ? look() : ended(timeline);
        if (reached.isPresent() || process.isRunning() || !process.provideForkedSegments()) {
          return reached;
        }
      }
      process.stop();
    }
  }

  private Optional<Look> ended(TimelineId followed) throws JobFailed, IOException {
    TimelineId timeline = ControlFile.read(server).timeline();
    if (timeline.compareTo(followed) <= 0) {
      return Optional.empty();
    }
    Matcher logged = LAST_COMMIT.matcher(process.lastErrors());
    Optional<Instant> lastCommit =
        logged.find()
            ? Optional.of(OffsetDateTime.parse(logged.group(1) + "T" + logged.group(2)).toInstant())
            : Optional.empty();
    return new FlushPosition(server.layout())
        .history(timeline)
        .begin()
        .map(fork -> new Look(false, false, fork, lastCommit));
  }

  /**
   * Starts a copy that was promoted and has stopped in recovery again, without the archive, and
   * waits until it has replayed its own WAL, or has exited.
   */
  void restart() throws JobFailed, IOException {
    process.start(Optional.empty(), ControlFile.read(server).timeline());
    await(() -> look().filter(Look::awaitsWal).isPresent());
  }

  /** Waits for a condition, or for the server to exit. */
  private void await(Waits.Condition condition) throws JobFailed, IOException {
    Waits.Condition isOver = () -> !process.isRunning() || condition.holds();
    if (!server.waits().whileAdvancing(isOver, this::progress, PACE)) {
      throw RestoredCopy.failed(
          "the copy's recovery has made no progress for %s; see %s"
              .formatted(DurationFormat.of(PACE.patience()), process.log()));
    }
  }

  /**
   * Returns a number that changes while recovery makes progress. This is normally the work that the
   * startup process has done. In standby mode it is the replay position instead, because a standby
   * that keeps asking for a missing segment does work without making progress.
   */
  private long progress() throws JobFailed, IOException {
    Optional<Look> look = look();
    return look.isPresent() && server.files().exists(server.layout().standbySignal())
        ? look.get().position().value()
        : server.processes().recoveryWork().orElse(0L);
  }

  /** Returns the state of the replay, or nothing while the server accepts no connection. */
  Optional<Look> look() throws JobFailed, IOException {
    if (!process.acceptsConnections()) {
      return Optional.empty();
    }
    try {
      return Optional.of(query());
    } catch (IOException failed) {
      // The query may have failed because the server is about to exit, which ends its sessions
      // first.
      if (server.waits().until(() -> !process.isRunning(), PACE.step(), Duration.ofSeconds(5))) {
        return Optional.empty();
      }
      throw failed;
    }
  }

  private Look query() throws IOException {
    List<String> row =
        process
            .sql()
            .rows(
                "SELECT pg_is_wal_replay_paused(), EXISTS (SELECT FROM pg_stat_activity"
                    + " WHERE wait_event = 'RecoveryRetrieveRetryInterval'),"
                    + " pg_last_wal_replay_lsn(),"
                    + " (extract(epoch FROM pg_last_xact_replay_timestamp()) * 1e6)::bigint")
            .getFirst();
    return new Look(
        row.get(0).equals("t"),
        row.get(1).equals("t"),
        Lsn.parse(row.get(2)),
        Optional.of(row.get(3))
            .filter(micros -> !micros.isEmpty())
            .map(micros -> Instant.EPOCH.plus(Long.parseLong(micros), ChronoUnit.MICROS)));
  }
}
