package dev.regent.agent.engine.postgres.archive;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.job.Waits;
import dev.regent.agent.engine.postgres.layout.PostgresSettings.Peer;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.postgres.wal.FlushPosition;
import dev.regent.protocol.Lsn;
import java.io.IOException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fills most of the current WAL segment before a switchover, while the primary still serves.
 *
 * <p>A server that archives ends its segment at shutdown. It writes and flushes zeros up to the
 * end, sends them to its standbys, and creates the next segment, while no node accepts writes. This
 * class writes nearly the same zeros earlier, as a logical decoding message that no consumer
 * receives.
 *
 * <p>Source: ShutdownXLOG and PreallocXlogFiles in xlog.c.
 */
public record SegmentPadding(ServerContext server) {
  private static final Logger LOG = LoggerFactory.getLogger(SegmentPadding.class);
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final Duration STANDBY_LIMIT = Duration.ofSeconds(1);
  private static final Duration STEP = Duration.ofMillis(5);

  /** Larger segments are left alone, because the message is built in the server's memory. */
  private static final long LARGEST_SEGMENT = 64L << 20;

  /**
   * The segment's size divided by this number stays free for the commits that arrive before the
   * shutdown.
   */
  private static final int FREE_PART = 16;

  /** Pads the current segment, and returns whether it wrote anything. */
  public boolean fill() throws JobFailed {
    long segment = FlushPosition.segmentBytes(server.sql());
    if (segment > LARGEST_SEGMENT
        || !server
            .sql()
            .isTrue(
                "SELECT current_setting('archive_mode') <> 'off' AND NOT EXISTS"
                    + " (SELECT FROM pg_replication_slots WHERE database = current_database())")) {
      return false;
    }
    long missing =
        segment - segment / FREE_PART - server.lsn("pg_current_wal_insert_lsn()").value() % segment;
    if (missing >= 1024) {
      server
          .sql()
          .runWithin(
              LIMIT,
              "SELECT pg_logical_emit_message(false, 'regent',"
                  + " string_agg(decode(repeat('00', 1024), 'hex'), ''))"
                  + " FROM generate_series(1, ?::int)",
              missing / 1024);
    }
    return missing >= 1024;
  }

  /**
   * Requests a restartpoint on the standby, so that it creates its next segment in advance.
   * Otherwise its WAL receiver would create the segment during the shutdown, unless a recycled one
   * is available. Call this after a checkpoint that follows {@link #fill}. A failure only makes the
   * outage longer.
   */
  public void prepare(Peer standby) throws JobFailed, IOException {
    try {
      // Skip the restartpoint while segments wait for the archiver, because it could remove
      // segments that the standby will have to archive.
      if (server
          .sql()
          .isTrue("SELECT count(*) = 0 FROM pg_ls_archive_statusdir() WHERE name LIKE '%.ready'")) {
        requestRestartpoint(standby);
      }
    } catch (JobFailed.Sql failed) {
      LOG.info(
          "The switchover continues without a restartpoint on {}: {}",
          standby.node(),
          failed.getMessage());
    }
  }

  private void requestRestartpoint(Peer standby) throws JobFailed, IOException {
    Lsn written = server.lsn("pg_current_wal_flush_lsn()");
    try (SqlSession session = server.sessions().on(standby.endpoint())) {
      Waits.Condition replayed =
          () -> session.isTrue("SELECT pg_last_wal_replay_lsn() >= ?", written);
      if (server.waits().until(replayed, STEP, STANDBY_LIMIT)) {
        session.runWithin(STANDBY_LIMIT, "CHECKPOINT");
      }
    }
  }
}
