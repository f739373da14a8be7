package dev.regent.agent.postgres.wal;

import dev.regent.agent.postgres.job.JobFailed;
import dev.regent.agent.postgres.layout.Layout;
import dev.regent.agent.postgres.sql.SqlSession;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * The position of the last flushed record (S2), which no SQL function of a standby shows.
 *
 * <p>IDENTIFY_SYSTEM does, on a walsender session: in recovery it answers with the timeline of the
 * last <em>replayed</em> record, and as position the received LSN when the receiver is, or was, on
 * that timeline, the replayed LSN otherwise (walsender.c, GetStandbyFlushRecPtr; the same in 13 to
 * 18). So when its position is past {@code pg_last_wal_receive_lsn()}, it is the answer. When it is
 * not even there, WAL of a newer timeline was received and is not replayed yet: then the newest
 * segment that holds the last received byte tells the receiver's timeline, and that timeline's
 * history file, which the receiver fetched before, tells to whom the record belongs. What was
 * received may end inside a record, which does not count ({@link CompleteRecords}).
 *
 * <p>Not usable: pg_control_checkpoint and pg_control_recovery lag behind, and pg_walfile_name
 * refuses in recovery.
 */
public record FlushPosition(Layout layout) {
  /** What IDENTIFY_SYSTEM says. */
  public record Identity(String systemId, TimelineId timeline, Lsn position) {}

  public static Identity identify(SqlSession session) throws JobFailed {
    List<String> row = session.row("IDENTIFY_SYSTEM");
    return new Identity(
        row.get(0), new TimelineId(Integer.parseInt(row.get(1))), Lsn.parse(row.get(2)));
  }

  /** The end of the last whole record of a server in recovery: on disk, replayed or not. */
  public WalPosition look(SqlSession session) throws JobFailed, IOException {
    String received = session.value("SELECT pg_last_wal_receive_lsn()");
    return resolve(session, received.isEmpty() ? Lsn.ZERO : Lsn.parse(received));
  }

  /** The same when the received LSN is known already; it was read before this. */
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

  /** The end of the last whole record of what was received on a timeline that is known. */
  public Lsn wholeEnd(SqlSession session, WalPosition received) throws JobFailed, IOException {
    WalFiles wal = new WalFiles(layout.wal(), segmentBytes(session));
    return new CompleteRecords(layout.files(), wal, received.timeline()).endBefore(received.lsn());
  }

  /** The history of a timeline as the local pg_wal has it; timeline 1 has none. */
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
