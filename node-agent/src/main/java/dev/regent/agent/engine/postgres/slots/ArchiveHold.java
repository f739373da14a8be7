package dev.regent.agent.engine.postgres.slots;

import dev.regent.agent.engine.postgres.archive.ArchivePosition;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.postgres.wal.FlushPosition;
import dev.regent.agent.engine.postgres.wal.WalFiles;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.report.WarningCode;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/**
 * Keeps the WAL on a standby that its primary has not archived, so that the archive has no gap if
 * the primary's disk is lost (D3). The standby's slots for the other data nodes hold that WAL,
 * because they advance no further than the {@link ArchivePosition}.
 *
 * <p>The primary still has the same WAL, so the standby gives it up when it is short of space (F4),
 * as PostgreSQL does at {@code max_slot_wal_keep_size}. It then warns.
 */
final class ArchiveHold {
  /** A new standby lacks the segment that the primary is just archiving, which needs no warning. */
  private static final Duration PATIENCE = Duration.ofSeconds(12);

  /** The directory is listed only if the slots are past the segment. */
  private static final String IS_GONE =
      "SELECT CASE WHEN (SELECT min(restart_lsn) FROM pg_replication_slots) >= ?::pg_lsn"
          + " THEN NOT EXISTS (SELECT FROM pg_ls_waldir() WHERE substr(name, 9) = ?)"
          + " ELSE false END";

  private final ServerContext server;
  private Optional<Long> goneSince = Optional.empty();

  ArchiveHold(ServerContext server) {
    this.server = server;
  }

  /** Updates the warning, and returns the position beyond which the slots must not advance. */
  Optional<Lsn> limit(SqlSession session, boolean inRecovery) throws JobFailed, IOException {
    // The position is that of a primary of this site, and is not updated while there is none.
    Optional<Lsn> next =
        inRecovery && !server.peers().followsOtherSite()
            ? new ArchivePosition(server).firstUnarchived(session)
            : Optional.empty();
    boolean isGone = next.isPresent() && isGone(session, next.get());
    goneSince = isGone ? goneSince.or(() -> Optional.of(server.waits().now())) : Optional.empty();
    server
        .warnings()
        .set(
            WarningCode.UNARCHIVED_WAL_DROPPED,
            goneSince.filter(since -> server.waits().passed(since, PATIENCE)).map(_ -> warning()));
    return next.filter(_ -> !server.needsRoom().get());
  }

  private boolean isGone(SqlSession session, Lsn segment) throws JobFailed {
    WalFiles wal = new WalFiles(server.layout().wal(), FlushPosition.segmentBytes(session));
    return session.isTrue(
        IS_GONE,
        new Lsn(segment.value() + wal.segmentBytes()),
        wal.segmentName(TimelineId.NONE, segment).substring(8));
  }

  private static String warning() {
    return "This standby does not have all the WAL that the primary has yet to archive, because it"
        + " was short of disk space, reached max_slot_wal_keep_size, or was copied later. If the"
        + " primary's disk is lost now, the archive will have a gap. Fix archiving on the primary.";
  }
}
