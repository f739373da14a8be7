package dev.regent.agent.engine.postgres.standby;

import dev.regent.agent.engine.Job.Upstream;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.job.Waits;
import dev.regent.agent.engine.postgres.recovery.DelayedReplay;
import dev.regent.agent.engine.postgres.recovery.RecoveryMinimums;
import dev.regent.agent.engine.postgres.recovery.Replay;
import dev.regent.agent.engine.postgres.server.RegentSettings;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.server.WarmStandby;
import dev.regent.agent.engine.postgres.sql.WalSenderLimit;
import dev.regent.agent.engine.postgres.wal.FlushPosition;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.report.ProblemCode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Verifies that a standby really follows its upstream, as it must before an old data directory is
 * deleted (D1). The state {@code streaming} alone can be a false positive. The WAL receiver must
 * stream on the upstream's timeline, and must have reached the LSN that the upstream had flushed
 * when the check began. The standby must also have replayed a record of that timeline, which a
 * server with diverged WAL never can.
 *
 * <p>A delayed standby replays that record much later, and may start its WAL receiver only after it
 * has replayed the WAL that it already has. It therefore passes as soon as it streams, or while it
 * still has that WAL to replay.
 *
 * @param through another standby from which this one may stream instead of the upstream
 */
record StreamingCheck(ServerContext server, Optional<Upstream> through) {

  private static final Waits.Pace FOLLOWING =
      new Waits.Pace(Duration.ofMillis(20), Duration.ofSeconds(20));

  /** Waits until the standby follows, for as long as receipt or replay makes progress. */
  void await(UpstreamServer upstream) throws JobFailed, IOException {
    if (through.isEmpty()) {
      WalSenderLimit.makeRoomFor(upstream.session(), server.settings().node());
    }
    if (server.isStarting()) {
      // Without SQL, only the WAL that arrives shows that the standby streams.
      upstream.writeRecord();
    }
    Lsn target = upstream.flushed();
    boolean follows =
        server
            .waits()
            .whileAdvancing(() -> follows(upstream.upstream(), target), this::done, FOLLOWING);
    if (!follows) {
      throw JobFailed.retry(
          ProblemCode.NOT_STREAMING,
          "replication has made no progress towards %s of %s; it is at %s"
              .formatted(target, upstream.upstream().node(), server.replayed()));
    }
  }

  private long done() throws JobFailed, IOException {
    Lsn received =
        server.isStarting() ? server.end().lsn() : server.lsn("pg_last_wal_receive_lsn()");
    return received.value() + new Replay(server).done();
  }

  /**
   * Returns whether the standby streams from the upstream, directly or through the other standby.
   */
  boolean isReceiving(Upstream upstream) throws JobFailed, IOException {
    return isReceivingFrom(upstream) || (through.isPresent() && isReceivingFrom(through.get()));
  }

  private boolean isReceivingFrom(Upstream upstream) throws JobFailed, IOException {
    Optional<WarmStandby.State> warm = server.warmStandby();
    if (warm.isPresent()) {
      return warm.get().receiving().equals(Optional.of(upstream.timeline()))
          && server.config().isUpstream(upstream.endpoint());
    }
    List<List<String>> rows =
        server
            .sql()
            .rows(
                "SELECT status, received_tli, sender_host, sender_port FROM pg_stat_wal_receiver");
    return rows.size() == 1
        && rows.getFirst()
            .equals(
                List.of(
                    "streaming",
                    upstream.timeline().toString(),
                    upstream.endpoint().host(),
                    Integer.toString(upstream.endpoint().port())));
  }

  private boolean follows(Upstream upstream, Lsn target) throws JobFailed, IOException {
    Optional<WarmStandby.State> warm = server.warmStandby();
    if (warm.isPresent()) {
      return follows(warm.get(), upstream, target);
    }
    // Except on a delayed standby, latest_end_lsn must show that the stream has reached the target.
    // The received LSN cannot always show that, because it does not advance while the stream
    // repeats WAL that is here already.
    if (RegentSettings.isDelayed(server.layout())) {
      return isReceiving(upstream) || DelayedReplay.appliesFirst(server, server.sql());
    }
    boolean follows =
        isReceiving(upstream)
            && server.lsn("(SELECT latest_end_lsn FROM pg_stat_wal_receiver)").isAtLeast(target)
            && server
                .lsn("greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn())")
                .isAtLeast(target)
            && FlushPosition.identify(server.sql()).timeline().equals(upstream.timeline());
    if (!follows && new RecoveryMinimums(server).stopIfTooLow(server.sql())) {
      throw JobFailed.retry(
          ProblemCode.SETTINGS_TOO_LOW,
          "PostgreSQL is restarting with the primary's higher settings");
    }
    return follows;
  }

  /** The records that lead to the end of the WAL are linked, so that WAL has not diverged. */
  private boolean follows(WarmStandby.State warm, Upstream upstream, Lsn target)
      throws JobFailed, IOException {
    if (RegentSettings.isDelayed(server.layout())) {
      return isReceiving(upstream) || !warm.isExhausted();
    }
    return isReceiving(upstream)
        && warm.end().timeline().equals(upstream.timeline())
        && warm.end().lsn().isAtLeast(target)
        && !upstream.promotedAt().isAtLeast(warm.replayed());
  }
}
