package dev.regent.protocol.report;

import dev.regent.protocol.Lsn;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.SystemId;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.text.Limit;
import java.util.List;
import java.util.Optional;

/**
 * The result of one probe of a PostgreSQL server.
 *
 * @param flushed on a standby, the timeline and the end of the last whole flushed record, whether
 *     it was received or local. On a primary, its timeline and flush LSN. It is {@link
 *     WalPosition#NONE} if unknown.
 * @param replayed the last replayed LSN on a standby, and the flush LSN on a primary
 * @param consistent whether recovery has reached consistency and all local WAL is replayed
 * @param walSenders the rows of {@code pg_stat_replication}; empty on a standby
 * @param receiver the state of the WAL receiver, if one is running
 */
public record PostgresView(
    PostgresStatus status,
    Optional<SystemId> systemId,
    WalPosition flushed,
    Lsn replayed,
    boolean consistent,
    @Limit(items = 128) List<WalSender> walSenders,
    Optional<Receiver> receiver) {

  /** The view of a node without a server. */
  public static final PostgresView ABSENT =
      new PostgresView(
          PostgresStatus.ABSENT,
          Optional.empty(),
          WalPosition.NONE,
          Lsn.ZERO,
          false,
          List.of(),
          Optional.empty());

  /** A WAL sender of a primary. The {@code node} is the standby's {@code application_name}. */
  public record WalSender(
      NodeId node, @Limit(bytes = Limit.CODE_BYTES) String state, Lsn flushed, Lsn replayed) {
    /** Returns whether the standby has caught up, and receives WAL as it is written. */
    public boolean isStreaming() {
      return state.equals("streaming");
    }
  }

  /** A running WAL receiver: the node it follows and the timeline it receives. */
  public record Receiver(NodeId source, TimelineId timeline, boolean streaming) {}

  /** Returns this view with another status. */
  public PostgresView with(PostgresStatus other) {
    return new PostgresView(other, systemId, flushed, replayed, consistent, walSenders, receiver);
  }

  /** Returns the bytes of whole records that are not replayed yet, for which a promotion waits. */
  public long unreplayed() {
    return Math.max(0, flushed.lsn().bytesSince(replayed));
  }

  /**
   * Returns the position by which candidates are ranked: the greater of the flushed and the
   * replayed LSN, on the flushed timeline (S2).
   */
  public WalPosition rank() {
    return new WalPosition(flushed.timeline(), Lsn.max(flushed.lsn(), replayed));
  }
}
