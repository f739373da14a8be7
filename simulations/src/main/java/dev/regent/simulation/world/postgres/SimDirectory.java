package dev.regent.simulation.world.postgres;

import dev.regent.protocol.Lsn;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.SystemId;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.report.NodeReport;
import dev.regent.simulation.world.base.Sim;
import java.util.List;
import java.util.Optional;

/** The contents of a data directory on disk. */
final class SimDirectory {
  final SystemId systemId;
  Wal wal;

  /**
   * Whether the data can be trusted (S2). It is false from the start of a rewind or of a base
   * backup that overwrites this directory, and in a new base backup. It becomes true once the
   * server is a consistent standby.
   */
  boolean intact = true;

  /** What the node reports about this directory, such as damaged pages. */
  List<NodeReport.Warning> warnings = List.of();

  /** Whether this is a new copy, which needs its upstream's WAL to become consistent. */
  boolean fresh;

  Optional<Revision> cut = Optional.empty();
  Optional<NodeId> upstream = Optional.empty();
  SyncRule names = SyncRule.BLOCK;
  boolean open;

  /** The position up to which the data pages on disk have been replayed or written. */
  Lsn replayed;

  /** The start of the oldest WAL that can still be sent. */
  Lsn oldest = Lsn.ZERO;

  /** The timeline of the last checkpoint, as the control file shows it. */
  TimelineId checkpointed = TimelineId.NONE;

  /** The end of the shutdown checkpoint, while the control file says that a primary shut down. */
  Optional<Lsn> shutDownAt = Optional.empty();

  SimDirectory(SystemId systemId, Wal wal) {
    this.systemId = systemId;
    this.wal = wal;
    this.replayed = wal.flushedEnd().lsn();
  }

  static SystemId newSystemId(Sim sim) {
    return new SystemId(Long.toUnsignedString(sim.random().next() >>> 1));
  }

  /** Takes over the pages and the WAL of another server, as a rewind does. */
  void rewindTo(Wal other) {
    wal = other;
    replayed = other.flushedEnd().lsn();
  }

  boolean hasWalFrom(Lsn end) {
    return end.isAtLeast(oldest);
  }
}
