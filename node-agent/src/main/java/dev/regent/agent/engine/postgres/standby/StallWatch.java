package dev.regent.agent.engine.postgres.standby;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.engine.postgres.server.PeriodicChecks;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.server.WarmStandby;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.report.ProblemCode;
import dev.regent.protocol.report.WarningCode;
import dev.regent.protocol.text.DurationFormat;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Escalates the remedies for a standby that is stuck for a reason that no specific check detects.
 *
 * <p>A standby is stalled while every attempt to follow a serving primary fails at the same
 * position: its recovery does no work, dies, or waits for WAL that does not come. Any other failure
 * ends the stall, so an unreachable primary does not count as a stall. Neither does a replay that
 * is slow, paused, delayed, or waiting for a query.
 *
 * <p>The first remedy is a restart, after which {@link Rejoin} compares the histories again and
 * rewinds the node if it has diverged. The second is a new copy, if the ledger permits one (S2).
 * Until the standby streams again, only one such copy is put in place. Regent keeps only the latest
 * replaced directories, so repeated copies would end up deleting the node's original data (D1). A
 * file beside the data directory keeps the number of copies across restarts.
 */
public final class StallWatch implements PeriodicChecks.Check {
  /** How long a standby must be stalled before each remedy. */
  static final Duration PATIENCE = Duration.ofMinutes(5);

  /** The maximum number of attempts to take a new copy. A completed copy uses up all of them. */
  private static final int COPY_ATTEMPTS = 3;

  private static final Duration STEP = Duration.ofMillis(50);
  private static final Duration SAMPLING = Duration.ofSeconds(1);

  /**
   * Tests whether the startup process has replayed all available WAL and waits for more, with
   * replay not paused.
   */
  private static final String WAITS_FOR_WAL =
      "SELECT NOT pg_is_wal_replay_paused() AND EXISTS (SELECT FROM pg_stat_activity"
          + " WHERE backend_type = 'startup' AND wait_event IN"
          + " ('RecoveryRetrieveRetryInterval', 'RecoveryWalStream', 'RecoveryWalAll'))";

  /** What a job does before it tries to follow again. */
  enum Step {
    NONE,
    RESTART,
    COPY
  }

  /**
   * A series of consecutive failed attempts to follow the primary.
   *
   * @param position the furthest position at which an attempt has failed
   * @param since when the first attempt failed, or when the last remedy began
   * @param isDue whether an attempt has failed at least {@link StallWatch#PATIENCE} after {@code
   *     since}
   */
  private record Stall(
      Job.Upstream primary, Lsn position, long since, boolean isDue, boolean isRestarted) {}

  private final ServerContext server;
  private volatile Optional<Stall> stall = Optional.empty();
  private volatile boolean isWarning;

  public StallWatch(ServerContext server) {
    this.server = server;
  }

  /**
   * Connects to the primary for an attempt. A failure to connect ends the stall, so that an
   * unreachable primary does not count against the standby.
   */
  UpstreamServer connect(Job.Upstream primary) throws JobFailed {
    try {
      return UpstreamServer.connect(server.sessions(), primary);
    } catch (JobFailed unreachable) {
      end();
      throw unreachable;
    }
  }

  /**
   * Records a failed attempt.
   *
   * @param upstream the session that was opened when the attempt began. If it still works, the
   *     primary was not lost during the attempt.
   */
  void failed(JobFailed failure, UpstreamServer upstream) throws IOException {
    Optional<Lsn> position = stalledAt(failure, upstream);
    Optional<Stall> same = position.flatMap(now -> continued(upstream, now));
    if (same.isPresent()) {
      Stall old = same.get();
      boolean isDue = server.waits().passed(old.since(), PATIENCE);
      stall =
          Optional.of(
              new Stall(old.primary(), old.position(), old.since(), isDue, old.isRestarted()));
    } else {
      end();
      long now = server.waits().now();
      stall = position.map(at -> new Stall(upstream.upstream(), at, now, false, false));
    }
  }

  /** Returns the remedy that is due, and announces it in the status. */
  Step next(Job.Follow job, UpstreamServer upstream, DiscardCheck discard)
      throws JobFailed, IOException {
    Optional<Stall> due =
        stall.filter(Stall::isDue).isPresent()
            ? continued(upstream, position(upstream))
            : Optional.empty();
    if (due.isEmpty()) {
      return Step.NONE;
    }
    if (!due.get().isRestarted()) {
      begin(due.get(), "Regent is restarting PostgreSQL, and will reinitialize it if that fails");
      return Step.RESTART;
    }
    int copies = copies();
    if (copies >= COPY_ATTEMPTS) {
      warn(
          due.get(),
          "Neither a restart nor a new copy has helped, and Regent makes no further copy. Fix the"
              + " cause that PostgreSQL's log gives, and run regent reinit if necessary");
      return Step.NONE;
    }
    if (!job.remedy().allowsCopy()) {
      warn(due.get(), "Regent will reinitialize it once it is no longer a synchronous standby");
      return Step.NONE;
    }
    discard.requireAllowed();
    server.files().write(note(), Integer.toString(copies + 1));
    begin(due.get(), "A restart has not helped, so Regent is reinitializing it");
    return Step.COPY;
  }

  /**
   * Records that the copy has replaced the data directory, so that no further copy is taken until
   * the standby has streamed again.
   */
  void copied() throws IOException {
    server.files().write(note(), Integer.toString(COPY_ATTEMPTS));
  }

  /** Records that the standby follows its primary. */
  void succeeded() throws IOException {
    end();
    server.files().delete(note());
  }

  /** Forgets the stall and clears its warning. The stored number of copies stays. */
  private void end() {
    stall = Optional.empty();
    if (isWarning) {
      isWarning = false;
      server.warnings().set(WarningCode.NO_PROGRESS, Optional.empty());
    }
  }

  /**
   * Ends the warning if the server's replay has advanced or the server was promoted. Either can
   * happen without a further attempt to follow the primary, which would otherwise end the warning.
   */
  @Override
  public void run(SqlSession session) throws JobFailed {
    Optional<Stall> warned = stall.filter(_ -> isWarning);
    if (warned.isPresent()
        && session.isTrue(
            "SELECT NOT pg_is_in_recovery() OR pg_last_wal_replay_lsn() > ?",
            warned.get().position())) {
      end();
    }
  }

  private Optional<Stall> continued(UpstreamServer upstream, Lsn position) {
    return stall.filter(
        old -> old.primary().equals(upstream.upstream()) && old.position().isAtLeast(position));
  }

  private Optional<Lsn> stalledAt(JobFailed failure, UpstreamServer upstream) throws IOException {
    try {
      return isStall(failure) && !upstream.session().isTrue("SELECT pg_is_in_recovery()")
          ? Optional.of(position(upstream))
          : Optional.empty();
    } catch (JobFailed unknown) {
      return Optional.empty();
    }
  }

  private boolean isStall(JobFailed failure) throws JobFailed, IOException {
    if (failure.code() == ProblemCode.NOT_STREAMING) {
      return server.waits().until(this::waitsForWal, STEP, SAMPLING);
    }
    // A copy is no remedy for a server that dies before its recovery, as with an invalid setting.
    return failure.code() == ProblemCode.START_TIMEOUT
        || (failure.code() == ProblemCode.DIED_AT_START
            && String.valueOf(failure.getMessage()).contains("startup process (PID"));
  }

  private boolean waitsForWal() throws JobFailed, IOException {
    Optional<WarmStandby.State> warm = server.warmStandby();
    return warm.isPresent() ? warm.get().awaitsWal() : server.sql().isTrue(WAITS_FOR_WAL);
  }

  /**
   * Returns the standby's replay LSN or, if it is not consistent yet, the flush LSN that the
   * primary shows for it.
   */
  private Lsn position(UpstreamServer upstream) throws JobFailed, IOException {
    try {
      return server.replayed();
    } catch (JobFailed.Sql notConsistent) {
      List<List<String>> senders =
          upstream
              .session()
              .rows(
                  "SELECT flush_lsn FROM pg_stat_replication JOIN pg_replication_slots"
                      + " ON pid = active_pid WHERE slot_name = ? AND flush_lsn IS NOT NULL",
                  PostgresSettings.slotOf(server.settings().node()));
      return senders.isEmpty() ? Lsn.ZERO : Lsn.parse(senders.getFirst().getFirst());
    }
  }

  private void begin(Stall old, String remedy) {
    stall =
        Optional.of(new Stall(old.primary(), old.position(), server.waits().now(), false, true));
    warn(old, remedy);
  }

  private void warn(Stall current, String remedy) {
    isWarning = true;
    String text =
        "This standby has made no progress for at least %s, although the primary %s is serving. %s."
            .formatted(DurationFormat.of(PATIENCE), current.primary().node(), remedy);
    server.warnings().set(WarningCode.NO_PROGRESS, Optional.of(text));
  }

  private int copies() throws IOException {
    String text = server.files().read(note()).orElse("0").strip();
    return text.matches("\\d") ? Integer.parseInt(text) : COPY_ATTEMPTS;
  }

  private Path note() throws IOException {
    return server.layout().sibling("stall_copies");
  }
}
