package dev.regent.agent.engine.postgres.wal;

import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.TimelineId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * The last checkpoint of a primary that has shut down cleanly, read without starting
 * pg_controldata.
 *
 * <p>Source: ControlFileData in pg_control.h, whose first fields are the same in 12 to 19.
 */
public record ShutdownCheckpoint(TimelineId timeline, Lsn start) {
  private static final int VERSION = 8;
  private static final int STATE = 16;
  private static final int CHECKPOINT = 32;
  private static final int REDO = 40;
  private static final int TIMELINE = 48;
  private static final int MAX_BYTES = 512;
  private static final int OLDEST_VERSION = 1201;
  private static final int NEWEST_VERSION = 1999;
  private static final int DB_SHUTDOWNED = 1;

  /**
   * Reads the checkpoint from the control file. Returns empty if the server was not shut down
   * cleanly, or if the file has an unknown version or a wrong checksum.
   */
  public static Optional<ShutdownCheckpoint> read(PostgresFiles files, Path data)
      throws IOException {
    ByteBuffer bytes =
        files
            .readAt(data.resolve("global/pg_control"), 0, MAX_BYTES)
            .order(ByteOrder.nativeOrder());
    boolean isValid =
        bytes.limit() == MAX_BYTES
            && hasChecksum(bytes)
            && bytes.getInt(VERSION) >= OLDEST_VERSION
            && bytes.getInt(VERSION) <= NEWEST_VERSION
            && bytes.getInt(STATE) == DB_SHUTDOWNED
            && bytes.getLong(CHECKPOINT) == bytes.getLong(REDO);
    return isValid
        ? Optional.of(
            new ShutdownCheckpoint(
                new TimelineId(bytes.getInt(TIMELINE)), new Lsn(bytes.getLong(CHECKPOINT))))
        : Optional.empty();
  }

  /**
   * Returns whether the control file's checksum is valid. Its offset depends on the version, so it
   * is found as the last nonzero word, which only zeros follow.
   */
  private static boolean hasChecksum(ByteBuffer bytes) {
    int offset = MAX_BYTES - Integer.BYTES;
    while (offset > TIMELINE && bytes.getInt(offset) == 0) {
      offset -= Integer.BYTES;
    }
    CRC32C checksum = new CRC32C();
    checksum.update(bytes.slice(0, offset));
    return (int) checksum.getValue() == bytes.getInt(offset);
  }
}
