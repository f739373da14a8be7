package dev.regent.agent.engine.postgres.standby;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.Job.Upstream;
import dev.regent.agent.engine.postgres.auth.ExcludedSessions;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.engine.postgres.recovery.WalReceiverStop;
import dev.regent.agent.engine.postgres.server.DataDirectory;
import dev.regent.agent.engine.postgres.server.HeldSession;
import dev.regent.agent.engine.postgres.server.JobRunner;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.slots.Slots;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.postgres.wal.FlushPosition;
import dev.regent.agent.engine.postgres.wal.WalFiles;
import dev.regent.protocol.Lsn;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Points a cascading standby's WAL receiver at its assigned upstream standby. It falls back to the
 * primary while that standby is down, receives no WAL itself, or lacks WAL that is needed here.
 * Joining, rewinding and copying always use the primary, so only a standby with a matching history
 * is ever moved.
 *
 * <p>PostgreSQL reconnects by itself once it has read a new connection string. A move never
 * reconnects a standby that was disconnected for a failover (S2), because a standby without an
 * upstream is left alone, and no job runs during a move.
 */
public final class Cascading {
  private static final Logger LOG = LoggerFactory.getLogger(Cascading.class);

  private static final Duration STEP = Duration.ofMillis(10);

  /** A WAL receiver reconnects to another source within this time. */
  private static final Duration CHANGE_OVER = Duration.ofSeconds(1);

  /**
   * How many consecutive checks must find the upstream excluded before the WAL receiver is stopped.
   * A node is excluded when an operator has revoked its keys, so that the other nodes stop
   * communicating with it (K6).
   *
   * <p>Checks run about once a second, which gives the other voters a second to apply the exclusion
   * first. If an excluded primary lost its standby while it could still reach a majority, it could
   * commit an empty synchronous set, and no standby could then be promoted (S1).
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

  /**
   * Records the last completed {@link Job.Follow}, which names the primary and any upstream
   * standby.
   */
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
   * Returns the WAL receiver's new source, if it needs one. The upstream standby may be slow to
   * answer, so this runs without the {@link JobRunner}'s lock.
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
      // A job has moved the receiver since the last check.
      choice = new SourceChoice(isThrough, 0);
    }
    choice = choice.seen(isOfUse(standby, session));
    return choice.isThrough() == isThrough
        ? Optional.empty()
        : Optional.of(
            new Move(now, Optional.of(choice.isThrough() ? standby : job.get().upstream())));
  }

  /**
   * A change of the WAL receiver's source.
   *
   * @param from the receiver's connection string when the change was decided
   * @param to empty if the receiver only has to leave an excluded node
   */
  private record Move(String from, Optional<Upstream> to) {}

  /**
   * Moves the receiver. Call this only while no job runs. The method waits briefly for streaming to
   * resume, because the agent's next check of the server might otherwise find no receiver, and make
   * the standby rejoin through the primary.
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

  /**
   * Returns whether a standby streams on the primary's timeline and has the next WAL needed here.
   * If so, this method also makes sure that the standby has this node's replication slot.
   */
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
