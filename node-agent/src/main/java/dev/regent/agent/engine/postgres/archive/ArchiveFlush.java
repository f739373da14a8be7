package dev.regent.agent.engine.postgres.archive;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.job.Waits;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import java.io.IOException;
import java.time.Duration;

/** Gets all WAL that a primary has written so far into the archive, so that it can be restored. */
public final class ArchiveFlush {
  private static final Duration STEP = Duration.ofMillis(20);

  private ArchiveFlush() {}

  /**
   * Commits an empty transaction, switches WAL, and returns the name of the finished segment. The
   * commit is needed because recovery recognizes a time target only by a later commit, and because
   * PostgreSQL does not switch away from an empty segment.
   */
  public static String switchWal(SqlSession primary, Duration limit) throws JobFailed {
    primary.runWithin(limit, "SELECT txid_current()");
    return primary.valueWithin(limit, "SELECT pg_walfile_name(pg_switch_wal())");
  }

  /** Switches WAL, and returns whether the finished segment was archived within the limit. */
  public static boolean run(SqlSession primary, Waits waits, Duration limit)
      throws JobFailed, IOException {
    String last = switchWal(primary, limit);
    return waits.until(() -> isArchived(primary, last), STEP, limit);
  }

  static boolean isArchived(SqlSession primary, String finishedSegment) throws JobFailed {
    return primary.isTrue(
        "SELECT size IS NULL FROM pg_stat_file(?, true)",
        "pg_wal/archive_status/" + finishedSegment + ".ready");
  }
}
