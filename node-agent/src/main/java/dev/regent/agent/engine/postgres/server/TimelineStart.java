package dev.regent.agent.engine.postgres.server;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.process.Tool;
import dev.regent.agent.engine.postgres.wal.TimelineHistory;
import dev.regent.agent.engine.postgres.wal.WalFiles;
import dev.regent.protocol.Lsn;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Distinguishes a clean change of primary from a failover: after a clean change, the last WAL
 * record before the new timeline is a shutdown checkpoint. That record is read from the new
 * timeline's first segment, which starts with a copy of the parent timeline's last records.
 *
 * @param tool determines the name of the file that receives pg_waldump's output. Each caller must
 *     use a different one.
 */
public record TimelineStart(ServerContext server, Tool tool) {
  private static final Logger LOG = LoggerFactory.getLogger(TimelineStart.class);
  private static final Duration LIMIT = Duration.ofSeconds(10);

  /** A checkpoint record and a page header fit into this many bytes. */
  private static final long LAST_RECORD_BYTES = 160;

  /**
   * Returns whether the last WAL record before the timeline's start is known to be a shutdown
   * checkpoint.
   */
  public boolean followsShutdown(TimelineHistory history, long segmentBytes) throws IOException {
    Lsn begin = history.begin().orElse(Lsn.ZERO);
    long back = Math.min(LAST_RECORD_BYTES, begin.value() % segmentBytes);
    // Name the segment file explicitly. Otherwise pg_waldump takes the segment size from any file
    // in the directory, even an empty one.
    WalFiles wal = new WalFiles(server.layout().wal(), segmentBytes);
    List<String> command =
        List.of(
            server.settings().program("pg_waldump"),
            "--start=" + new Lsn(begin.value() - back),
            "--end=" + begin,
            wal.directory().resolve(wal.segmentName(history.timeline(), begin)).toString());
    try {
      return server
          .helpers()
          .runBeside(tool, command, "", LIMIT)
          .contains("desc: CHECKPOINT_SHUTDOWN");
    } catch (JobFailed unknown) {
      LOG.debug("Found no shutdown checkpoint before {}: {}", begin, unknown.getMessage());
      return false;
    }
  }
}
