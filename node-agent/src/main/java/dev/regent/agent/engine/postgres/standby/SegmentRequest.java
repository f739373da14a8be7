package dev.regent.agent.engine.postgres.standby;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.server.Sessions;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.WalPosition;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.WritableByteChannel;
import java.sql.SQLException;
import java.time.Duration;
import org.postgresql.copy.CopyDual;

/**
 * Asks a server for WAL in the way that a standby does. The request uses no replication slot, and
 * does not use a node's name as its {@code application_name}, so it never confirms a commit as a
 * synchronous standby would.
 *
 * @param start the beginning of a segment, before the end of the WAL on that timeline
 */
record SegmentRequest(Sessions sessions, Endpoint source, WalPosition start) {
  private static final Duration SILENCE = Duration.ofSeconds(30);
  private static final String UNDEFINED_FILE = "58P01";

  /**
   * The size of an XLogData header: the message type, the start LSN, the server's end of WAL, and
   * the server's clock.
   */
  private static final int HEADER_BYTES = 25;

  /** Returns false if the server answers that it has removed the segment. */
  boolean isServed() throws JobFailed, IOException {
    return copyTo(Channels.newChannel(OutputStream.nullOutputStream()), 1);
  }

  /** Copies the first bytes of the segment, or returns false if the server has removed it. */
  boolean copyTo(WritableByteChannel target, long bytes) throws JobFailed, IOException {
    try (SqlSession session = sessions.remote(source)) {
      session.run("SET wal_sender_timeout = 0");
      CopyDual stream = session.answerWithin(SILENCE).startReplication(start);
      for (long done = 0; done < bytes; ) {
        ByteBuffer wal = next(stream);
        wal.limit((int) Math.min(wal.limit(), bytes - done));
        while (wal.hasRemaining()) {
          done += target.write(wal);
        }
      }
      return true;
    } catch (SQLException failed) {
      // The message is checked too, because the error has an arbitrary SQLSTATE if the file still
      // exists but counts as removed.
      if (UNDEFINED_FILE.equals(failed.getSQLState())
          || String.valueOf(failed.getMessage()).contains("has already been removed")) {
        return false;
      }
      throw SqlSession.failure("read WAL from " + start, failed);
    }
  }

  /** Returns the WAL in the next message. A keepalive has none. */
  private ByteBuffer next(CopyDual stream) throws SQLException, IOException {
    byte[] message = stream.readFromCopy();
    if (message == null) {
      throw new IOException("%s ended the stream of WAL from %s early".formatted(source, start));
    }
    return message[0] == 'w'
        ? ByteBuffer.wrap(message, HEADER_BYTES, message.length - HEADER_BYTES).slice()
        : ByteBuffer.allocate(0);
  }
}
