package dev.regent.agent.engine.postgres.wal;

import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.TimelineId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * Finds the end of the last complete record in the received WAL.
 *
 * <p>A chunk of streamed WAL can end at a page boundary in the middle of a record. Such a partial
 * record is never replayed, is not part of a newer timeline, and holds no acknowledged commit. If a
 * standby's position included it, replay would never reach that position, the standby would appear
 * diverged, and it would outrank another standby with the same complete records.
 *
 * <p>A page header gives the remaining length of a continued record, and each record gives its own
 * length. Usually only one or two pages are therefore read, however much WAL awaits replay.
 *
 * <p>Source: src/include/access/xlog_internal.h, xlogrecord.h, in 13 to 19.
 *
 * @param timeline the timeline of the segments that hold the received WAL
 */
record CompleteRecords(PostgresFiles files, WalFiles wal, TimelineId timeline) {

  /**
   * Returns the end of the last record that ends at or before {@code received}, in the form in
   * which PostgreSQL reports its replay position. Returns {@code received} itself if the local WAL
   * does not show the answer.
   */
  Lsn endBefore(Lsn received) throws IOException {
    long limit = received.value();
    long start = limit - 1 - (limit - 1) % WalFiles.PAGE;
    for (; start > 0; start -= WalFiles.PAGE) {
      WalPage page = read(start);
      if (!page.isInPlace()) {
        return received;
      }
      long end = lastEndBefore(page, limit);
      if (end == start && page.overwrites()) {
        // The previous page began an abandoned record, whose remainder this page overwrites.
        limit = start;
      } else if (end >= start) {
        return new Lsn(end);
      }
    }
    return received;
  }

  /** Reads a page. Bytes that the file lacks, or all of a missing file, are zero. */
  private WalPage read(long start) throws IOException {
    Path segment = wal.directory().resolve(wal.segmentName(timeline, new Lsn(start)));
    ByteBuffer bytes = ByteBuffer.allocate(WalFiles.PAGE).order(ByteOrder.nativeOrder());
    try {
      bytes.put(files.readAt(segment, start % wal.segmentBytes(), WalFiles.PAGE));
    } catch (NoSuchFileException notHere) {
      bytes.clear();
    }
    return new WalPage(start, bytes);
  }

  /**
   * Returns the page's last record boundary up to the limit, or -1 if the page begins with the rest
   * of a record that ends beyond the limit.
   */
  private long lastEndBefore(WalPage page, long limit) {
    long end = page.rest() > 0 ? wal.end(page.start(), page.rest()) : page.start();
    if (end > limit) {
      return -1;
    }
    while (end < Math.min(limit, page.start() + WalFiles.PAGE)) {
      long length = page.lengthAt(wal.dataFrom(end));
      if (length == 0) {
        // A WAL switch record is followed by padding, which counts as part of that record.
        return limit;
      }
      long next = wal.end(end, length);
      if (next > limit) {
        return end;
      }
      end = next;
    }
    return end;
  }
}
