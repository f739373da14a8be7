package dev.regent.controller.role.view;

import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What Akka Cluster has told this voter about the daemons. It affects only the timing of decisions
 * (R8): it can delay planned changes, and it shortens the time for which a primary may serve
 * without its daemon. A daemon is <i>downed</i> when Akka removes it from its members, usually
 * because it was unreachable.
 *
 * @param nodes the nodes that Akka has mentioned since this voter started
 */
public record Membership(SortedMap<NodeId, Status> nodes) {

  /** The membership of a voter that has heard nothing from Akka. */
  public static final Membership NONE = new Membership(Collections.emptySortedMap());

  /**
   * A node that is downed twice within this time is probably at one end of a broken network link.
   * Akka downs both ends of such a link, they rejoin, and Akka downs them again.
   */
  static final Duration REPEATED = Duration.ofMinutes(1);

  /**
   * After both ends of a broken link have rejoined, Akka notices the broken link again within this
   * time.
   */
  static final Duration PROBATION = Duration.ofSeconds(10);

  /** The state of one daemon in Akka Cluster. */
  public enum State {
    /** It is a member, and every other member reaches it. */
    UP,
    /** At least one member receives no heartbeats from it. */
    UNREACHABLE,
    /** The split-brain resolver has removed it, or its restarted daemon has replaced it. */
    DOWNED,
    /** It has not joined, or this node has not. */
    ABSENT
  }

  /**
   * One node's state and its recent past.
   *
   * @param since when the state began
   * @param downings how often the node has been downed since this voter started
   * @param downedAt when it was last downed
   * @param repeated whether it was last downed within {@link #REPEATED} of being downed before
   */
  public record Status(
      State state,
      MonotonicTime since,
      int downings,
      Optional<MonotonicTime> downedAt,
      boolean repeated) {

    /**
     * Returns whether the node was downed repeatedly, and has rejoined too recently to show that
     * its links work again.
     */
    public boolean isOnProbation(MonotonicTime now) {
      return state == State.UP && repeated && now.isBefore(since.plus(PROBATION));
    }

    /**
     * Returns the status after Akka has reported {@code next}. Akka forgets a downed member, but
     * here the node stays {@code DOWNED} until it is a member again.
     */
    private Status after(State next, MonotonicTime now) {
      if (next == state || (next == State.ABSENT && state == State.DOWNED)) {
        return this;
      }
      boolean recent = downedAt.filter(last -> now.isBefore(last.plus(REPEATED))).isPresent();
      return next == State.DOWNED
          ? new Status(next, now, downings + 1, Optional.of(now), recent)
          : new Status(next, now, downings, downedAt, repeated && recent);
    }
  }

  /** Records Akka's current view. A node that the view does not mention is absent. */
  public Membership with(Map<NodeId, State> view, MonotonicTime now) {
    Status unknown = new Status(State.ABSENT, now, 0, Optional.empty(), false);
    TreeMap<NodeId, Status> next = new TreeMap<>(nodes);
    view.keySet().forEach(node -> next.putIfAbsent(node, unknown));
    next.replaceAll((node, status) -> status.after(view.getOrDefault(node, State.ABSENT), now));
    return new Membership(Collections.unmodifiableSortedMap(next));
  }

  public Optional<Status> of(NodeId node) {
    return Optional.ofNullable(nodes.get(node));
  }

  public State state(NodeId node) {
    return of(node).map(Status::state).orElse(State.ABSENT);
  }
}
