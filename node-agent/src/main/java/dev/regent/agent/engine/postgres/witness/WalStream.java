package dev.regent.agent.engine.postgres.witness;

import static java.util.concurrent.TimeUnit.MICROSECONDS;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.sql.MaintenanceDatabase;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.report.ProblemCode;
import dev.regent.protocol.wal.Lineage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.postgresql.copy.CopyDual;

/**
 * A physical replication connection to the local server. Its application_name is the witness's
 * name, so that PostgreSQL can count the witness as a synchronous standby. It reads one range of
 * WAL, called a stretch ({@link Lineage.Stretch}), for the {@link Relay}.
 *
 * <p>The JDBC driver's own replication stream is not used, because it cannot choose a timeline, and
 * may confirm WAL by itself.
 */
final class WalStream {
  /**
   * The session's wal_sender_timeout. An idle WAL sender sends a keepalive after half of this time,
   * so {@link #next} returns regularly and the relay can check the witness even when no WAL is
   * written.
   */
  private static final Duration TIMEOUT = Duration.ofSeconds(4);

  private static final Duration BACKLOG = Duration.ofMillis(3);
  private static final int STATUS_BYTES = 34;
  private static final long EPOCH_MILLIS = Instant.parse("2000-01-01T00:00:00Z").toEpochMilli();

  /** A multiple of the size of the WAL sender's reads, and a divisor of every segment size. */
  private static final long ALIGNMENT_BYTES = 1L << 20;

  private final CopyDual copy;
  private final Lineage.Stretch stretch;
  private Lsn received;
  private long sentAtMicros;
  private boolean isBehind;
  private Optional<byte[]> peeked = Optional.empty();

  /** Starts to stream in a session of {@link #prepare}. The stream ends with that session. */
  WalStream(SqlSession session, Lineage.Stretch stretch) throws JobFailed {
    this.stretch = stretch;
    // A stretch with a known end is read from an aligned position. The WAL sender may be unable to
    // open the segment that follows the stretch. An unaligned read would span both segments, and
    // the end of the stretch would be lost when that read fails.
    this.received =
        stretch.until().isPresent() ? stretch.from().roundDown(ALIGNMENT_BYTES) : stretch.from();
    this.copy = session.startReplication(new WalPosition(stretch.source(), received));
  }

  /** Gives a WAL sender session the witness's name, or closes it and fails. */
  static SqlSession prepare(SqlSession session, NodeId name) throws JobFailed {
    try {
      if (session.database().equals(MaintenanceDatabase.LAST_RESORT)) {
        throw JobFailed.retry(
            ProblemCode.SQL_FAILED,
            "the relay waits for the database postgres or its substitute, because a lasting"
                + " session in template1 would block CREATE DATABASE");
      }
      session.run("SET application_name = ?; SET wal_sender_timeout = ?", name, TIMEOUT.toMillis());
      return session.answerWithin(TIMEOUT.multipliedBy(2));
    } catch (JobFailed failed) {
      session.close();
      throw failed;
    }
  }

  /** Waits for the next message, and returns its WAL within the stretch. A keepalive has none. */
  ByteBuffer next() throws JobFailed, IOException {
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
      if (!start.equals(received)) {
        throw new IOException(
            "PostgreSQL sent WAL from %s instead of %s".formatted(start, received));
      }
      received = new Lsn(start.value() + message.remaining());
      isBehind = !received.isAtLeast(available) && stretch.continuesAt(received);
      return stretch.until().isPresent() ? clip(message, start, stretch.until().get()) : message;
    } catch (SQLException failed) {
      throw SqlSession.failure("read WAL", failed);
    }
  }

  private ByteBuffer clip(ByteBuffer wal, Lsn start, Lsn until) {
    int first = Math.clamp(stretch.from().value() - start.value(), 0, wal.remaining());
    int end = Math.clamp(until.value() - start.value(), first, wal.remaining());
    return wal.slice(wal.position() + first, end - first);
  }

  boolean continuesAt(Lsn lsn) {
    return stretch.continuesAt(lsn);
  }

  /**
   * Returns whether another message is known to have arrived. Polling the JDBC driver takes a
   * millisecond when no message is there. It is therefore polled only if the server sent the last
   * WAL message more than {@link #BACKLOG} ago, which suggests that more are queued.
   */
  boolean hasNext() throws JobFailed {
    if (stretch.until().isPresent()) {
      // The driver is not polled, because it would block on the message that ends an older
      // timeline.
      return false;
    }
    try {
      if (peeked.isEmpty() && timestamp() - sentAtMicros > MICROSECONDS.convert(BACKLOG)) {
        peeked = Optional.ofNullable(copy.readFromCopy(false));
      }
      return peeked.isPresent();
    } catch (SQLException failed) {
      throw SqlSession.failure("read WAL", failed);
    }
  }

  /**
   * Returns whether the last message showed that the server has more WAL of this stretch to send.
   */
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
}
