package dev.regent.agent.engine.postgres.wal;

import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.SystemId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Optional;

/**
 * What the first page of a WAL segment says about the segment.
 *
 * <p>Source: XLogLongPageHeaderData in xlog_internal.h, which is the same in 12 to 19.
 */
public record SegmentHeader(SystemId systemId, Lsn start, long segmentBytes) {
  private static final int START = 8;
  private static final int SYSTEM_ID = 24;
  private static final int SEGMENT_BYTES = 32;
  private static final int LENGTH = 36;

  /**
   * Reads a segment's header. Returns empty if the file is truncated, or is not the segment that
   * its name says.
   */
  public static Optional<SegmentHeader> of(PostgresFiles files, Path segment) throws IOException {
    ByteBuffer bytes = files.readAt(segment, 0, LENGTH).order(ByteOrder.nativeOrder());
    if (bytes.limit() < LENGTH || bytes.getInt(SEGMENT_BYTES) != files.size(segment)) {
      return Optional.empty();
    }
    SegmentHeader header =
        new SegmentHeader(
            new SystemId(Long.toUnsignedString(bytes.getLong(SYSTEM_ID))),
            new Lsn(bytes.getLong(START)),
            bytes.getInt(SEGMENT_BYTES));
    Lsn named = WalFiles.startOf(String.valueOf(segment.getFileName()), header.segmentBytes());
    return named.equals(header.start()) ? Optional.of(header) : Optional.empty();
  }

  public Lsn end() {
    return new Lsn(start.value() + segmentBytes);
  }
}
