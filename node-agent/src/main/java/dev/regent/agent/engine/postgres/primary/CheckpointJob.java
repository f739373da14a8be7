package dev.regent.agent.engine.postgres.primary;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.job.Waits;
import dev.regent.agent.engine.postgres.process.Tool;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.server.TimelineStart;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.postgres.wal.FlushPosition;
import dev.regent.agent.engine.postgres.wal.TimelineHistory;
import java.io.IOException;
import java.time.Duration;

/**
 * Runs a checkpoint. After a promotion, PostgreSQL starts a checkpoint by itself and spreads it
 * over minutes. This job speeds that checkpoint up, because a rewind needs it, and because crash
 * recovery would until then begin at the standby's last restartpoint (docs/internals/postgres.md).
 */
public record CheckpointJob(ServerContext server) {
  private static final Duration LIMIT = Duration.ofDays(1);

  /**
   * How long the checkpointer gets to reload the settings. It reloads nothing during an immediate
   * checkpoint, and does not show when it has reloaded.
   */
  private static final Duration RELOAD_TIME = Duration.ofMillis(200);

  private static final String HAS_SPARE_WAL =
      "SELECT sum(size) > pg_size_bytes(current_setting('wal_keep_size', true))"
          + " FROM pg_ls_waldir()";

  public void run(Job.Checkpoint job) throws JobFailed, IOException {
    if (job.afterPromotion()) {
      hurryFirstCheckpoint();
      // Turn WAL recycling on again. If the job ends before this point, recycling is turned on by
      // the next change of the synchronous standbys, the next start or the next attempt of this
      // job.
      if (server.config().allowRecycling(true)) {
        server.reload();
      }
    } else {
      checkpoint();
    }
  }

  private void hurryFirstCheckpoint() throws JobFailed, IOException {
    SqlSession session = server.sql();
    TimelineHistory history = TimelineHistory.ofPrimary(session);
    if (session
        .value("SELECT timeline_id FROM pg_control_checkpoint()")
        .equals(history.timeline().toString())) {
      return;
    }
    TimelineStart start = new TimelineStart(server, Tool.other("timeline-start"));
    // Have the checkpoint remove old segments instead of recycling them. The rewind of a diverged
    // former primary copies every file in pg_wal, even the recycled ones.
    if (!start.followsShutdown(history, FlushPosition.segmentBytes(session))
        && session.isTrue(HAS_SPARE_WAL)
        && server.config().allowRecycling(false)) {
      server.reload();
      Waits.pause(RELOAD_TIME);
    }
    checkpoint();
  }

  private void checkpoint() throws JobFailed {
    server.sql().runWithin(LIMIT, "CHECKPOINT");
  }
}
