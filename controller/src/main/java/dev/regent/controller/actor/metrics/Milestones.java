package dev.regent.controller.actor.metrics;

import dev.regent.protocol.Milestone;
import dev.regent.protocol.Revision;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * Records the steps that this node took in recent changes of one database's primary, and their
 * times. They are kept only in memory. This class is thread-safe.
 */
public final class Milestones {
  /**
   * The number of milestones that are kept. It is enough for about 40 failovers on a node that is
   * both the leader and the new primary.
   */
  private static final int KEPT = 400;

  private final InstantSource wall;
  private final Deque<Reached> reached = new ArrayDeque<>();

  /** The times come from {@code wall}. They are for display, and no decision depends on them. */
  public Milestones(InstantSource wall) {
    this.wall = wall;
  }

  /**
   * A milestone, and when it was reached.
   *
   * @param about the revision of the ledger entry that the milestone belongs to, or the fencing
   *     token under which it was reached
   */
  public record Reached(Milestone milestone, Revision about, Instant at) {}

  /** Records the milestone with the current time, unless it has been recorded before. */
  public synchronized void add(Milestone milestone, Revision about) {
    boolean known =
        reached.stream().anyMatch(one -> one.milestone() == milestone && one.about().equals(about));
    if (known) {
      return;
    }
    if (reached.size() == KEPT) {
      reached.removeFirst();
    }
    reached.addLast(new Reached(milestone, about, wall.instant()));
  }

  /** Returns the recorded milestones, oldest first. */
  public synchronized List<Reached> all() {
    return List.copyOf(reached);
  }
}
