package dev.regent.agent.engine.postgres.wal;

import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * Finds the position at which recovery ends, by reading pg_wal as recovery does. It takes each
 * segment from the newest timeline that has it, and stops at the first record that is incomplete,
 * has a wrong checksum, or does not point back to its predecessor.
 *
 * <p>pg_waldump reads only one timeline, and could not continue where the last probe stopped
 * without a process for each probe.
 *
 * <p>Source: xlogreader.c, and XLogFileReadAnyTLI in xlogrecovery.c, in 13 to 19.
 */
public final class RecordScan {
  private static final int CHUNK_BYTES = 32 * WalFiles.PAGE;

  // The layout of XLogRecord.
  private static final int PREVIOUS = 8;
  private static final int INFO = 16;
  private static final int RESOURCE_MANAGER = 17;
  private static final int CHECKSUM = 20;
  private static final int HEADER_BYTES = 24;
  private static final int XLOG_SWITCH = 0x40;

  private final Layout layout;
  private final WalFiles wal;
  private final ByteBuffer header =
      ByteBuffer.allocate(HEADER_BYTES).order(ByteOrder.nativeOrder());
  private final CRC32C checksum = new CRC32C();

  private TimelineHistory history = new TimelineHistory(TimelineId.NONE, List.of());
  private Chunk chunk = Chunk.NONE;

  /** Where the next record is read. It is past {@link #end} after an abandoned record. */
  private long next;

  /** The start of the last valid record, or zero. */
  private long last;

  /** The end of the last valid record, with the timeline in the name of its file. */
  private WalPosition end;

  private record Chunk(TimelineId timeline, long start, ByteBuffer bytes) {
    static final Chunk NONE = new Chunk(TimelineId.NONE, 0, ByteBuffer.allocate(0));

    boolean hasPage(long page) {
      return page >= start && page + WalFiles.PAGE <= start + bytes.limit();
    }
  }

  /** Begins at the record with which recovery begins. */
  public RecordScan(Layout layout, long segmentBytes, Lsn redo) {
    this.layout = layout;
    this.wal = new WalFiles(layout.wal(), segmentBytes);
    this.next = redo.value();
    this.end = new WalPosition(TimelineId.NONE, redo);
  }

  /** Returns the end of the last valid record, as PostgreSQL would report its replay position. */
  public WalPosition end() {
    TimelineId owner = history.ownerOf(end.lsn());
    return owner.compareTo(end.timeline()) < 0 ? new WalPosition(owner, end.lsn()) : end;
  }

  /** Reads on for about this many bytes, and returns whether it has reached the end of the WAL. */
  public boolean advance(long bytes) throws IOException {
    TimelineId newest = new SkippedTimelines(layout, layout.files()).newestUsed();
    history = new FlushPosition(layout).history(newest);
    long first = next;
    try {
      while (next - first < bytes) {
        if (!readRecord()) {
          return true;
        }
      }
      return false;
    } finally {
      chunk = Chunk.NONE;
    }
  }

  /** Returns whether a restartpoint has removed the WAL at which this scan stands. */
  public boolean isOvertaken() {
    return last != 0 && !layout.files().exists(file(end.timeline(), end.lsn().value() - 1));
  }

  private boolean readRecord() throws IOException {
    long start = wal.dataFrom(next);
    Optional<WalPage> page = pageAt(start);
    long left = page.map(first -> first.lengthAt(start)).orElse(0L);
    if (left < HEADER_BYTES) {
      return false;
    }
    header.clear();
    checksum.reset();
    long at = start;
    while (true) {
      int taken = take(page.orElseThrow(), at, left);
      left -= taken;
      at += taken;
      if (left == 0) {
        return accept(start, at);
      }
      page = pageAt(at);
      if (page.isPresent() && page.get().overwrites()) {
        next = at;
        return true;
      }
      if (page.isEmpty() || page.get().rest() != left) {
        return false;
      }
      at = wal.dataFrom(at);
    }
  }

  /** Takes a record's part on one page, and returns its length. */
  private int take(WalPage page, long at, long left) {
    int offset = (int) (at - page.start());
    int length = (int) Math.min(left, WalFiles.PAGE - offset);
    int ofHeader = Math.min(header.remaining(), length);
    header.put(page.bytes().slice(offset, ofHeader));
    checksum.update(page.bytes().slice(offset + ofHeader, length - ofHeader));
    return length;
  }

  private boolean accept(long start, long stop) {
    checksum.update(header.slice(0, CHECKSUM));
    if ((int) checksum.getValue() != header.getInt(CHECKSUM)
        || (last != 0 && header.getLong(PREVIOUS) != last)) {
      return false;
    }
    // A WAL switch takes up the rest of its segment.
    boolean isSwitch =
        header.get(RESOURCE_MANAGER) == 0 && (header.get(INFO) & 0xF0) == XLOG_SWITCH;
    long alignment = isSwitch ? wal.segmentBytes() : Long.BYTES;
    last = start;
    next = Math.ceilDiv(stop, alignment) * alignment;
    end = new WalPosition(chunk.timeline(), new Lsn(next));
    return true;
  }

  private Optional<WalPage> pageAt(long position) throws IOException {
    long start = position & -WalFiles.PAGE;
    if (!chunk.hasPage(start)) {
      chunk = read(start);
    }
    if (!chunk.hasPage(start)) {
      return Optional.empty();
    }
    ByteBuffer bytes = chunk.bytes().slice((int) (start - chunk.start()), WalFiles.PAGE);
    WalPage page = new WalPage(start, bytes.order(ByteOrder.nativeOrder()));
    return page.isInPlace() ? Optional.of(page) : Optional.empty();
  }

  private Chunk read(long start) throws IOException {
    long offset = start % wal.segmentBytes();
    for (TimelineId timeline : timelinesWith(start - offset + wal.segmentBytes())) {
      try {
        return new Chunk(
            timeline, start, layout.files().readAt(file(timeline, start), offset, CHUNK_BYTES));
      } catch (NoSuchFileException notOnThisTimeline) {
        // Recovery tries the parent timeline next.
      }
    }
    return Chunk.NONE;
  }

  /**
   * Returns the timelines that have begun before the end of a segment, the newest first. Recovery
   * never goes back to an older timeline than it has read from.
   */
  private List<TimelineId> timelinesWith(long segmentEnd) {
    TimelineId newest = history.ownerOf(new Lsn(segmentEnd));
    return Stream.concat(
            history.lineage().stream().map(WalPosition::timeline), Stream.of(history.timeline()))
        .filter(one -> one.compareTo(newest) <= 0 && one.compareTo(end.timeline()) >= 0)
        .toList()
        .reversed();
  }

  private Path file(TimelineId timeline, long position) {
    return wal.directory().resolve(wal.segmentName(timeline, new Lsn(position)));
  }
}
