package dev.regent.agent.postgres.standby;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.Job.Upstream;
import dev.regent.agent.postgres.auth.ExcludedSessions;
import dev.regent.agent.postgres.job.JobFailed;
import dev.regent.agent.postgres.layout.PostgresSettings;
import dev.regent.agent.postgres.recovery.WalReceiverStop;
import dev.regent.agent.postgres.server.DataDirectory;
import dev.regent.agent.postgres.server.HeldSession;
import dev.regent.agent.postgres.server.JobRunner;
import dev.regent.agent.postgres.server.ServerContext;
import dev.regent.agent.postgres.slots.Slots;
import dev.regent.agent.postgres.sql.SqlSession;
import dev.regent.agent.postgres.wal.FlushPosition;
import dev.regent.agent.postgres.wal.WalFiles;
import dev.regent.protocol.Lsn;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves this standby's receiver to the standby that it was ordered to follow, and to the primary
 * while that one is away, gets no WAL itself, or lacks what is needed here. Whatever joins, rewinds
 * or copies goes by the primary, so that only a standby that fits is ever moved.
 *
 * <p>PostgreSQL changes the connection by itself when it has read another one. A cut (S2) is never
 * undone by this: who follows nobody is left alone, and no job runs meanwhile.
 */
public final class Cascading {
  private static final Logger LOG = LoggerFactory.getLogger(Cascading.class);

  private static final Duration STEP = Duration.ofMillis(10);

  /** A receiver that changes over is away for less than that. */
  private static final Duration CHANGE_OVER = Duration.ofSeconds(1);

  /**
   * An excluded primary that lost its standby before it lost its majority could commit that it is
   * alone, and no standby could then be promoted (S1). The other voters get a second's head start.
   */
  private static final int LOOKS_TO_LEAVE_EXCLUDED = 2;

  private final ServerContext server;
  private final DataDirectory directory;
  private final HeldSession toStandby;
  private volatile Optional<Job.Follow> followed = Optional.empty();
  private SourceChoice choice = SourceChoice.PRIMARY;
  private int looksAtExcluded;

  public Cascading(ServerContext server, DataDirectory directory) {
    this.server = server;
    this.directory = directory;
    this.toStandby = new HeldSession(server.sessions());
  }

  /** What was done last; the receiver streams from its upstream, or through the other standby. */
  public void followed(Job.Follow job) {
    followed = Optional.of(job);
  }

  /** Moves the WAL receiver if it should stream from another server, unless a job is running. */
  public void moveIfNeeded(SqlSession session, JobRunner jobs) throws JobFailed, IOException {
    Optional<Move> move = look(session);
    if (move.isPresent()) {
      jobs.unlessBusy(() -> carryOut(move.get()));
    }
  }

  /**
   * Returns the WAL receiver's new source, if it needs one. The other standby may be slow to
   * answer, so this runs without the lock of the jobs.
   */
  private Optional<Move> look(SqlSession session) throws JobFailed, IOException {
    looksAtExcluded = ExcludedSessions.followsExcluded(server) ? looksAtExcluded + 1 : 0;
    if (looksAtExcluded >= LOOKS_TO_LEAVE_EXCLUDED) {
      toStandby.close();
      return Optional.of(new Move(server.config().dynamic().conninfo(), Optional.empty()));
    }
    Optional<Job.Follow> job = followed.filter(one -> one.through().isPresent());
    String now = job.isPresent() ? server.config().dynamic().conninfo() : "";
    if (now.isEmpty()) {
      toStandby.close();
      return Optional.empty();
    }
    Upstream standby = job.get().through().orElseThrow();
    boolean isThrough = now.equals(conninfo(standby));
    if (choice.isThrough() != isThrough) {
      // A job has moved the receiver since.
      choice = new SourceChoice(isThrough, 0);
    }
    choice = choice.seen(isOfUse(standby, session));
    return choice.isThrough() == isThrough
        ? Optional.empty()
        : Optional.of(
            new Move(now, Optional.of(choice.isThrough() ? standby : job.get().upstream())));
  }

  /**
   * From one connection to another server.
   *
   * @param from the connection that the receiver had when this was decided
   * @param to empty if the receiver only has to leave an excluded node
   */
  private record Move(String from, Optional<Upstream> to) {}

  /**
   * To be called while no job runs. Returns when the receiver streams again, or else the next look
   * might find none, and have the standby joined anew, by the primary.
   */
  private void carryOut(Move move) throws JobFailed, IOException {
    if (directory.cut().isPresent()
        || !server.config().dynamic().conninfo().equals(move.from())
        || !server.isInRecovery()) {
      return;
    }
    if (move.to().isEmpty()) {
      LOG.info("Stopping the WAL receiver, because it streams from an excluded node");
      new WalReceiverStop(server, directory).stop();
      return;
    }
    LOG.info("now streaming WAL from {}", move.to().get().node());
    server.config().writeDynamic(server.config().following(move.to()));
    server.reloadSeen();
    StreamingCheck following = new StreamingCheck(server, Optional.empty());
    var _ = server.waits().until(() -> following.isReceiving(move.to().get()), STEP, CHANGE_OVER);
  }

  private String conninfo(Upstream upstream) {
    return server.config().following(Optional.of(upstream)).conninfo();
  }

  /** It streams, is on the primary's timeline, and has the WAL that is needed here next. */
  private boolean isOfUse(Upstream standby, SqlSession own) throws JobFailed {
    String received = own.value("SELECT pg_last_wal_receive_lsn()");
    if (received.isEmpty()) {
      return false;
    }
    long segmentBytes = FlushPosition.segmentBytes(own);
    Lsn next = Lsn.parse(received);
    Lsn start = new Lsn(next.value() - Long.remainderUnsigned(next.value(), segmentBytes));
    String segment =
        new WalFiles(Path.of("/"), segmentBytes)
            .segmentName(standby.timeline(), start)
            .substring(8);
    try {
      SqlSession there = toStandby.to(standby.endpoint());
      boolean isOfUse =
          there.isTrue(
              "SELECT pg_is_in_recovery() AND pg_last_wal_replay_lsn() >= ?::pg_lsn"
                  + " AND EXISTS (SELECT FROM pg_stat_wal_receiver WHERE status = 'streaming'"
                  + " AND received_tli = ? AND pg_last_wal_receive_lsn() > ?::pg_lsn)"
                  + " AND EXISTS (SELECT FROM pg_ls_waldir() WHERE substr(name, 9) = ?)",
              standby.promotedAt(),
              standby.timeline(),
              start,
              segment);
      if (isOfUse) {
        Slots.ensure(there, PostgresSettings.slotOf(server.settings().node()));
      }
      return isOfUse;
    } catch (JobFailed away) {
      toStandby.close();
      return false;
    }
  }
}
