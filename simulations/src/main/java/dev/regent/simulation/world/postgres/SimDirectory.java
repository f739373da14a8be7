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

/** A data directory, as the disk has it. */
final class SimDirectory {
  final SystemId systemId;
  Wal wal;

  /** False from the first step of a rewind until the server follows again (S2). */
  boolean intact = true;

  /** What the node reports about this directory, such as damaged pages. */
  List<NodeReport.Warning> warnings = List.of();

  /** A copy that becomes consistent only with its upstream's WAL. */
  boolean fresh;

  Optional<Revision> cut = Optional.empty();
  Optional<NodeId> upstream = Optional.empty();
  SyncRule names = SyncRule.BLOCK;
  boolean open;

  /** How far it was replayed, or written: up to here its pages are on the disk. */
  Lsn replayed;

  /** Where the oldest WAL begins that can still be sent. */
  Lsn oldest = Lsn.ZERO;

  /** The timeline that the control file shows: that of the last checkpoint. */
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

  /** A rewind brought the pages and the WAL of another. */
  void rewindTo(Wal other) {
    wal = other;
    replayed = other.flushedEnd().lsn();
  }

  boolean hasWalFrom(Lsn end) {
    return end.isAtLeast(oldest);
  }
}
