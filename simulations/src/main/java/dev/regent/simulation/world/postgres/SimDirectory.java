package dev.regent.simulation.world.postgres;

import dev.regent.agent.engine.Job;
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
import java.util.SortedSet;
import java.util.TreeSet;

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

  /** The timeline onto which Regent last promoted this directory. */
  TimelineId promotedOn = TimelineId.NONE;

  /** The end of the shutdown checkpoint, while the control file says that a primary shut down. */
  Optional<Lsn> shutDownAt = Optional.empty();

  /** The first timeline that began with a promotion by hand, until Regent takes it over (A2). */
  Optional<TimelineId> byHandFrom = Optional.empty();

  /** The timelines that a primary began at the end of its own WAL (A2). */
  final SortedSet<TimelineId> continued = new TreeSet<>();

  /** The timelines that began with an operator's consent to a loss (A2). */
  final SortedSet<TimelineId> lossAccepted = new TreeSet<>();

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
    byHandFrom = Optional.empty();
    replayed = other.flushedEnd().lsn();
  }

  boolean hasWalFrom(Lsn end) {
    return end.isAtLeast(oldest);
  }

  void promotedByHand() {
    byHandFrom = byHandFrom.or(() -> Optional.of(wal.timeline()));
  }

  void inheritLists(SimDirectory other) {
    continued.addAll(other.continued);
    lossAccepted.addAll(other.lossAccepted);
  }

  /** Returns what a snapshot of the volume would hold, which is only what has been flushed. */
  SimDirectory copy() {
    SimDirectory copy = new SimDirectory(systemId, wal.copy());
    copy.intact = intact;
    copy.warnings = warnings;
    copy.fresh = fresh;
    copy.cut = cut;
    copy.names = names;
    copy.open = open;
    copy.replayed = replayed;
    copy.oldest = oldest;
    copy.checkpointed = checkpointed;
    copy.shutDownAt = shutDownAt;
    copy.byHandFrom = byHandFrom;
    copy.inheritLists(this);
    return copy;
  }

  /** Records how the timeline of a promotion begins. */
  void list(Job.Promote job) {
    if (job.lossAccepted()) {
      lossAccepted.add(job.timeline());
    } else if (job.ownTimeline().equals(Optional.of(wal.timeline()))) {
      continued.add(job.timeline());
    }
  }
}
