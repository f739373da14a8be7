package dev.regent.agent.postgres.archive;

import dev.regent.agent.postgres.job.JobFailed;
import dev.regent.agent.postgres.job.Waits;
import dev.regent.agent.postgres.sql.SqlSession;
import java.io.IOException;
import java.time.Duration;

/** Makes everything that a primary has written so far restorable. */
public final class ArchiveFlush {
  private static final Duration STEP = Duration.ofMillis(20);

  private ArchiveFlush() {}

  /**
   * Commits an empty transaction, because recovery recognizes a time target only by a later commit.
   * Then switches WAL, and returns the name of the finished segment.
   */
  public static String switchWal(SqlSession primary, Duration limit) throws JobFailed {
    primary.runWithin(limit, "SELECT txid_current()");
    return primary.valueWithin(limit, "SELECT pg_walfile_name(pg_switch_wal())");
  }

  /** Switches WAL, and returns whether the finished segment was archived within the limit. */
  public static boolean run(SqlSession primary, Waits waits, Duration limit)
      throws JobFailed, IOException {
    String waiting = "pg_wal/archive_status/" + switchWal(primary, limit) + ".ready";
    return waits.until(
        () -> primary.isTrue("SELECT (pg_stat_file(?, true)).size IS NULL", waiting), STEP, limit);
  }
}
