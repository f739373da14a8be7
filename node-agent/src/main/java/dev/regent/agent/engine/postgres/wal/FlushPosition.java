package dev.regent.agent.engine.postgres.wal;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Determines the position of the last flushed record (S2), which no SQL function shows on a
 * standby.
 *
 * <p>IDENTIFY_SYSTEM on a replication connection shows it in most cases. In recovery, it returns
 * the timeline of the last <em>replayed</em> record. Its position is the received LSN if the
 * receiver is or was on that timeline, and otherwise the replayed LSN (walsender.c,
 * GetStandbyFlushRecPtr; the same in 13 to 18).
 *
 * <p>If that position is past {@code pg_last_wal_receive_lsn()}, it is the answer. If it is lower,
 * WAL of a newer timeline has been received but not replayed. The newest segment that holds the
 * last received byte then gives the receiver's timeline. That timeline's history file, which the
 * receiver has already fetched, shows which timeline the record belongs to. The received WAL may
 * end with a partial record, which does not count ({@link CompleteRecords}).
 *
 * <p>The alternatives do not work: pg_control_checkpoint and pg_control_recovery lag behind, and
 * pg_walfile_name cannot be called in recovery.
 */
public record FlushPosition(Layout layout) {
  /** The result of IDENTIFY_SYSTEM. */
  public record Identity(String systemId, TimelineId timeline, Lsn position) {}

  public static Identity identify(SqlSession session) throws JobFailed {
    List<String> row = session.row("IDENTIFY_SYSTEM");
    return new Identity(
        row.get(0), new TimelineId(Integer.parseInt(row.get(1))), Lsn.parse(row.get(2)));
  }

  /** Returns the end of the last complete record on a standby's disk, replayed or not. */
  public WalPosition look(SqlSession session) throws JobFailed, IOException {
    String received = session.value("SELECT pg_last_wal_receive_lsn()");
    return resolve(session, received.isEmpty() ? Lsn.ZERO : Lsn.parse(received));
  }

  /** Like {@link #look}, for a caller that has already read the received LSN. */
  public WalPosition resolve(SqlSession session, Lsn received) throws JobFailed, IOException {
    Identity identity = identify(session);
    if (!received.isAtLeast(identity.position())) {
      return new WalPosition(identity.timeline(), identity.position());
    }
    WalFiles wal = new WalFiles(layout.wal(), segmentBytes(session));
    TimelineId receiver =
        received.equals(identity.position())
            ? identity.timeline()
            : wal.newestWithEnd(layout.files(), received).orElse(identity.timeline());
    Lsn end = new CompleteRecords(layout.files(), wal, receiver).endBefore(received);
    return new WalPosition(history(receiver).ownerOf(end), end);
  }

  /** Returns the end of the last complete record received on a known timeline. */
  public Lsn wholeEnd(long segmentBytes, WalPosition received) throws IOException {
    WalFiles wal = new WalFiles(layout.wal(), segmentBytes);
    return new CompleteRecords(layout.files(), wal, received.timeline()).endBefore(received.lsn());
  }

  /** Reads a timeline's history from the local pg_wal. Timeline 1 has no ancestors. */
  public TimelineHistory history(TimelineId timeline) throws IOException {
    Optional<String> text =
        layout.files().read(layout.wal().resolve(TimelineHistory.fileName(timeline)));
    return TimelineHistory.parse(timeline, text.orElse(""));
  }

  public static long segmentBytes(SqlSession session) throws JobFailed {
    return Long.parseLong(
        session.constant("SELECT pg_size_bytes(current_setting('wal_segment_size'))"));
  }
}
