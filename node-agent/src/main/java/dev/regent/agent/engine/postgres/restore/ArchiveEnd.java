package dev.regent.agent.engine.postgres.restore;

import dev.regent.agent.engine.postgres.backup.Catalog;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.wal.WalFiles;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Finds the last complete WAL record in the archive, which becomes the recovery target when a
 * {@link RestoredCopy} is restored to the archive's end. Without a target, PostgreSQL would treat
 * the first record that it cannot read as the end (B6).
 */
record ArchiveEnd(ArchiveFetcher fetcher, Catalog catalog) {

  /**
   * Returns the start LSN of the archive's last complete record. The copy's files must have been
   * restored.
   */
  Lsn lastRecord(TimelineId timeline) throws JobFailed, IOException {
    ServerContext copy = fetcher.copy();
    Path scratch = copy.layout().wal().resolve("regent_archive_end");
    copy.files().makeDirectory(scratch);
    try {
      return lastRecord(
          catalog.end(timeline).orElseThrow(),
          new WalFiles(scratch, catalog.archive().segmentBytes()));
    } finally {
      copy.files().deleteTree(scratch);
    }
  }

  /**
   * Searches the last segment for the record, and earlier segments only if no complete record
   * begins in the last one.
   */
  private Lsn lastRecord(WalPosition end, WalFiles wal) throws JobFailed, IOException {
    WalDump dump = new WalDump(fetcher.copy(), wal.directory(), end.timeline(), end.lsn());
    for (long segment = (end.lsn().value() - 1) / wal.segmentBytes(); ; segment--) {
      Lsn start = new Lsn(segment * wal.segmentBytes());
      String name = catalog.segmentName(end.timeline(), start);
      // A segment of an earlier timeline is saved under the last timeline's name, because
      // pg_waldump expects the same timeline in the names of all segments.
      if (!fetcher.fetch(name, wal.directory().resolve(wal.segmentName(end.timeline(), start)))) {
        throw RestoredCopy.lacks(name);
      }
      Optional<WalDump.Entry> last = dump.last(start, "");
      if (last.isPresent()) {
        return last.get().start();
      }
    }
  }
}
