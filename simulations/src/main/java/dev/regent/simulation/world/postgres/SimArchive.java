package dev.regent.simulation.world.postgres;

import dev.regent.protocol.Lsn;
import dev.regent.protocol.TimelineId;
import dev.regent.simulation.world.base.Nanos;
import java.util.Optional;

/**
 * The WAL archive as one node sees it (A3). It may hang, and it may hold a timeline that a restored
 * copy has begun.
 */
public final class SimArchive {
  private static final long SEARCH_INTERVAL = 30 * Nanos.SECOND;

  private final Postgres postgres;
  private Optional<Wal> foreign = Optional.empty();
  private Optional<TimelineId> found = Optional.empty();
  private long nextSearch;
  private boolean hangs;

  SimArchive(Postgres postgres) {
    this.postgres = postgres;
  }

  public void hang(boolean is) {
    hangs = is;
  }

  boolean hangs() {
    return hangs;
  }

  /** Adds a timeline that forks in the middle of the source's newest one. */
  public void addForeignTimeline(Postgres source, TimelineId timeline) {
    source
        .directory()
        .ifPresent(directory -> {
          Wal own = directory.wal;
          long middle = (own.begin(own.timeline()).value() + own.flushedEnd().lsn().value()) / 2;
          Wal copy = own.upTo(new Lsn(middle));
          copy.flush(copy.append(timeline, Wal.NO_ROW, 120));
          foreign = Optional.of(copy).filter(wal -> !wal.lineage().forks().isEmpty());
        });
  }

  /** Returns what the node's last search has found. It searches again if that is due. */
  Optional<TimelineId> highestFound() {
    if (!hangs && postgres.sim().now() >= nextSearch) {
      nextSearch = postgres.sim().now() + SEARCH_INTERVAL;
      found = foreign.map(Wal::timeline);
    }
    return found;
  }

  /**
   * Does what a {@code restore_command} makes PostgreSQL do at its start. It follows a later
   * timeline that forks from its own, and leaves its own WAL after the fork behind.
   */
  void steer(SimDirectory directory) {
    foreign
        .filter(wal -> !hangs && wal.timeline().compareTo(directory.wal.timeline()) > 0)
        .filter(wal -> wal.lineage().forks().getLast().timeline().equals(directory.wal.timeline()))
        .ifPresent(wal -> {
          directory.wal = wal.copy();
          directory.replayed = wal.flushedEnd().lsn();
          postgres.sim().trace().news(postgres.node(), "is back at", wal);
          postgres.sim().probe().rolledBack(postgres.node());
        });
  }
}
