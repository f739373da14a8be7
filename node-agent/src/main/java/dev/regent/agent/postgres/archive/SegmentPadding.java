package dev.regent.agent.postgres.archive;

import dev.regent.agent.postgres.job.JobFailed;
import dev.regent.agent.postgres.server.ServerContext;
import dev.regent.agent.postgres.wal.FlushPosition;
import java.time.Duration;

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
  private static final Duration LIMIT = Duration.ofSeconds(30);

  /** Larger segments are left alone, because the message is built in the server's memory. */
  private static final long LARGEST_SEGMENT = 64L << 20;

  /** This fraction of the segment stays free for the commits until the shutdown. */
  private static final int FREE_PART = 16;

  /** Returns whether it has written anything. */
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
}
