package dev.regent.agent.engine.postgres.standby;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.report.ProblemCode;
import java.io.IOException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a base backup from a standby in this node's zone, so that the data need not cross the link
 * between two zones (Z5). If no such standby can be copied, the caller copies the primary.
 *
 * @param primary retains the WAL that is written after the base backup, through this node's
 *     replication slot
 */
record NearbyCopy(BaseBackup copy, UpstreamServer primary) {
  private static final Logger LOG = LoggerFactory.getLogger(NearbyCopy.class);

  /**
   * The largest replication lag of a standby that is copied. A copy of a standby that is further
   * behind needs WAL that the primary may no longer have.
   */
  private static final long MOST_LAG_BYTES = 16L << 20;

  /**
   * Tries to copy a nearby standby, and returns whether the copy is in place. No standby is tried
   * if the operator has configured a {@code copy-program}, which restores a backup in place of
   * running pg_basebackup.
   */
  boolean isTaken() throws JobFailed, IOException {
    if (copy.server().settings().copyProgram().isPresent()) {
      return false;
    }
    for (Job.Upstream standby : copy.job().nearby()) {
      try {
        if (isTakenFrom(standby)) {
          return true;
        }
      } catch (JobFailed failed) {
        if (List.of(ProblemCode.CANCELLED, ProblemCode.NO_SPACE).contains(failed.code())) {
          throw failed;
        }
        LOG.warn("Cannot copy {} in this zone: {}", standby.node(), failed.getMessage());
      }
    }
    return false;
  }

  private boolean isTakenFrom(Job.Upstream standby) throws JobFailed, IOException {
    copy.server().sessions().requireTrusted(standby.endpoint());
    Lsn flushed = primary.flushed();
    try (UpstreamServer source = UpstreamServer.connect(copy.server().sessions(), standby)) {
      boolean isCurrent =
          source
              .session()
              .isTrue(
                  "SELECT EXISTS (SELECT FROM pg_stat_wal_receiver WHERE status = 'streaming'"
                      + " AND received_tli = ? AND pg_last_wal_replay_lsn() >= ?::pg_lsn"
                      + " AND ?::pg_lsn - pg_last_wal_replay_lsn() <= "
                      + MOST_LAG_BYTES
                      + ")",
                  standby.timeline(),
                  standby.promotedAt(),
                  flushed);
      if (isCurrent) {
        LOG.info("Copying {}, which is in this node's zone", standby.node());
        copy.takeFromStandby(source);
      }
      return isCurrent;
    }
  }
}
