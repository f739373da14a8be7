package dev.regent.agent.postgres.witness;

import static java.util.concurrent.TimeUnit.MICROSECONDS;

import dev.regent.agent.postgres.job.JobFailed;
import dev.regent.agent.postgres.server.Sessions;
import dev.regent.agent.postgres.sql.SqlSession;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.WalPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.postgresql.copy.CopyDual;

/**
 * A physical replication connection to the local server, under the witness's name.
 *
 * <p>The driver's own stream cannot choose a timeline, and may confirm WAL by itself.
 */
final class WalStream implements AutoCloseable {
  /**
   * An idle WAL sender asks for a reply after half of this, which paces the checks of the witness.
   */
  private static final Duration TIMEOUT = Duration.ofSeconds(4);

  private static final Duration BACKLOG = Duration.ofMillis(3);
  private static final int STATUS_BYTES = 34;
  private static final long EPOCH_MILLIS = Instant.parse("2000-01-01T00:00:00Z").toEpochMilli();
  private final SqlSession session;
  private final CopyDual copy;
  private long sentAtMicros;
  private boolean isBehind;
  private Optional<byte[]> peeked = Optional.empty();

  private WalStream(SqlSession session, CopyDual copy) {
    this.session = session;
    this.copy = copy;
  }

  static WalStream open(Sessions sessions, NodeId name, WalPosition from) throws JobFailed {
    SqlSession session = sessions.remote(sessions.own());
    try {
      session.run("SET application_name = ?; SET wal_sender_timeout = ?", name, TIMEOUT.toMillis());
      return new WalStream(
          session, session.answerWithin(TIMEOUT.multipliedBy(2)).startReplication(from));
    } catch (JobFailed failed) {
      session.close();
      throw failed;
    }
  }

  /**
   * Waits for the next message, and returns its WAL, which must begin at {@code expected}. A
   * keepalive has none.
   */
  ByteBuffer next(Lsn expected) throws JobFailed, IOException {
    try {
      byte[] bytes = peeked.isPresent() ? peeked.get() : copy.readFromCopy();
      peeked = Optional.empty();
      isBehind = false;
      ByteBuffer message =
          ByteBuffer.wrap(
              Optional.ofNullable(bytes)
                  .orElseThrow(() -> new IOException("PostgreSQL ended the stream of WAL")));
      if (message.get() != 'w') {
        return ByteBuffer.allocate(0);
      }
      Lsn start = new Lsn(message.getLong());
      Lsn available = new Lsn(message.getLong());
      sentAtMicros = message.getLong();
      if (!start.equals(expected)) {
        throw new IOException(
            "PostgreSQL sent WAL from %s instead of %s".formatted(start, expected));
      }
      isBehind = available.bytesSince(start) > message.remaining();
      return message;
    } catch (SQLException failed) {
      throw SqlSession.failure("read WAL", failed);
    }
  }

  /**
   * Returns whether another message is known to have arrived. The driver needs a millisecond to
   * find that there is none, so it is asked only if the last message had to wait.
   */
  boolean hasNext() throws JobFailed {
    try {
      if (peeked.isEmpty() && timestamp() - sentAtMicros > MICROSECONDS.convert(BACKLOG)) {
        peeked = Optional.ofNullable(copy.readFromCopy(false));
      }
      return peeked.isPresent();
    } catch (SQLException failed) {
      throw SqlSession.failure("read WAL", failed);
    }
  }

  /** Returns whether the last message has announced more WAL. */
  boolean isBehind() {
    return isBehind;
  }

  /** Reports the position as written and flushed, and never as replayed (N1). */
  void confirm(Lsn flushed) throws JobFailed {
    ByteBuffer status =
        ByteBuffer.allocate(STATUS_BYTES)
            .put((byte) 'r')
            .putLong(flushed.value())
            .putLong(flushed.value())
            .putLong(0)
            .putLong(timestamp());
    try {
      copy.writeToCopy(status.array(), 0, STATUS_BYTES);
      copy.flushCopy();
    } catch (SQLException failed) {
      throw SqlSession.failure("confirm WAL", failed);
    }
  }

  /** Returns the time as the replication protocol counts it, in microseconds since 2000. */
  private static long timestamp() {
    return (System.currentTimeMillis() - EPOCH_MILLIS) * 1_000;
  }

  @Override
  public void close() {
    session.close();
  }
}
