package dev.regent.agent.engine.postgres.restore;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.wal.WalFiles;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;

/**
 * The last WAL segments that a {@link RestoredCopy} replayed before its recovery paused at the
 * target, as far as they are still in its pg_wal.
 */
record ReplayedWal(WalDump dump, Lsn start) {

  /**
   * Finds the replayed segments that lead up to {@code end}, and fails if the copy has left the
   * history that it should follow. That can happen if the archive lacks the segment with a timeline
   * switch: PostgreSQL then reads the parent timeline's segment, and can replay abandoned
   * transactions.
   */
  static ReplayedWal upTo(ServerContext copy, WalFiles wal, WalPosition end, TimelineId followed)
      throws JobFailed {
    Lsn last = new Lsn((end.lsn().value() - 1) / wal.segmentBytes() * wal.segmentBytes());
    for (TimelineId one = end.timeline(); one.compareTo(followed) <= 0; one = one.next()) {
      if (has(copy, wal, one, last.value())) {
        long start = last.value();
        while (has(copy, wal, one, start - wal.segmentBytes())) {
          start -= wal.segmentBytes();
        }
        return new ReplayedWal(new WalDump(copy, wal.directory(), one, end.lsn()), new Lsn(start));
      }
    }
    throw RestoredCopy.lacks(wal.segmentName(end.timeline(), last));
  }

  private static boolean has(ServerContext copy, WalFiles wal, TimelineId timeline, long position) {
    return copy.files()
        .exists(wal.directory().resolve(wal.segmentName(timeline, new Lsn(position))));
  }
}
