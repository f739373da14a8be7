package dev.regent.agent.engine.postgres.wal;

import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The segment files of a pg_wal directory. This class relies only on the parts of their format that
 * are the same in all versions.
 *
 * <p>Source: src/include/access/xlogrecord.h, xlog_internal.h.
 */
public record WalFiles(Path directory, long segmentBytes) {
  public static final int PAGE = 8192;
  private static final int SHORT_PAGE_HEADER = 24;
  private static final int LONG_PAGE_HEADER = 40;
  private static final int ALIGNMENT = 8;
  private static final Pattern SEGMENT = Pattern.compile("[0-9A-F]{24}");
  private static final Pattern HISTORY = Pattern.compile("[0-9A-F]{8}\\.history");

  public static boolean isSegment(String name) {
    return SEGMENT.matcher(name).matches();
  }

  /**
   * Returns whether the name is that of a segment or a history file. Recovery reads no .partial or
   * .backup files.
   */
  public static boolean isReadByRecovery(String name) {
    return isSegment(name) || HISTORY.matcher(name).matches();
  }

  /** Returns the timeline in the name of a segment or a history file. */
  public static TimelineId timelineOf(String name) {
    return new TimelineId(Integer.parseInt(name.substring(0, 8), 16));
  }

  /** Returns the position of the first byte of the segment with this name. */
  public static Lsn startOf(String segment, long segmentBytes) {
    long log = Long.parseLong(segment.substring(8, 16), 16);
    return new Lsn((log << 32) + Long.parseLong(segment.substring(16), 16) * segmentBytes);
  }

  /** The name of the segment that holds the byte at {@code lsn}. */
  public String segmentName(TimelineId timeline, Lsn lsn) {
    long segment = Long.divideUnsigned(lsn.value(), segmentBytes);
    long perLog = 0x1_0000_0000L / segmentBytes;
    return "%08X%08X%08X".formatted(timeline.number(), segment / perLog, segment % perLog);
  }

  /** Returns the newest timeline that has a local segment with the byte before {@code end}. */
  Optional<TimelineId> newestWithEnd(PostgresFiles files, Lsn end) throws IOException {
    String suffix = segmentName(TimelineId.NONE, new Lsn(end.value() - 1)).substring(8);
    return files.list(directory).stream()
        .map(file -> file.getFileName().toString())
        .filter(name -> name.length() == 24 && name.endsWith(suffix))
        .map(WalFiles::timelineOf)
        .max(TimelineId::compareTo);
  }

  /** Returns the segments of a timeline from the one that holds {@code from} onward. */
  public List<Path> segmentsFrom(PostgresFiles files, TimelineId timeline, Lsn from)
      throws IOException {
    String first = segmentName(timeline, from);
    return files.list(directory).stream()
        .filter(file -> file.getFileName().toString().length() == 24)
        .filter(file -> file.getFileName().toString().startsWith(first.substring(0, 8)))
        .filter(file -> file.getFileName().toString().compareTo(first) >= 0)
        .sorted()
        .toList();
  }

  /**
   * Returns the end of the record that begins at {@code start}, aligned as PostgreSQL aligns the
   * next record. A standby whose flush LSN has reached the result has the whole record.
   */
  public Lsn endOfRecord(PostgresFiles files, TimelineId timeline, Lsn start) throws IOException {
    Path segment = directory.resolve(segmentName(timeline, start));
    long offset = Long.remainderUnsigned(start.value(), segmentBytes);
    // xl_tot_len is the first field; records are aligned, so it never crosses a page.
    ByteBuffer field = files.readAt(segment, offset, Integer.BYTES).order(ByteOrder.nativeOrder());
    if (field.limit() < Integer.BYTES) {
      throw new IOException("%s ends before the WAL record at %s".formatted(segment, start));
    }
    long length = Integer.toUnsignedLong(field.getInt());
    return new Lsn(end(start.value(), length));
  }

  /**
   * Returns the aligned end of {@code length} bytes of a record that begin at {@code position}.
   * Page headers are skipped, including one at {@code position} itself.
   */
  public long end(long position, long length) {
    long at = dataFrom(position);
    long left = length;
    while (left > PAGE - at % PAGE) {
      left -= PAGE - at % PAGE;
      at = dataFrom(at - at % PAGE + PAGE);
    }
    return (at + left + ALIGNMENT - 1) / ALIGNMENT * ALIGNMENT;
  }

  /** Returns the position itself, or the end of the page header if a page begins there. */
  public long dataFrom(long position) {
    if (position % PAGE != 0) {
      return position;
    }
    return position + (position % segmentBytes == 0 ? LONG_PAGE_HEADER : SHORT_PAGE_HEADER);
  }

  /**
   * Returns whether the page with this position has been written, as opposed to left by recycling.
   */
  public boolean hasPageAt(PostgresFiles files, WalPosition position) throws IOException {
    long page = position.lsn().value() & -PAGE;
    Path segment = directory.resolve(segmentName(position.timeline(), position.lsn()));
    if (!files.exists(segment)) {
      return false;
    }
    ByteBuffer header =
        files
            .readAt(segment, page % segmentBytes, SHORT_PAGE_HEADER)
            .order(ByteOrder.nativeOrder());
    return header.limit() == SHORT_PAGE_HEADER && header.getLong(Long.BYTES) == page;
  }
}
