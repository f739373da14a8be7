package dev.regent.protocol;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Duration;
import java.util.Optional;

/**
 * The operator's restrictions on what a node may do.
 *
 * @param neverPrimary the node is never a candidate for promotion. It is not a synchronous standby
 *     either: if it alone had confirmed a commit, no other node could be promoted without losing
 *     that commit (S2).
 * @param neverSynchronous the node is never a synchronous standby, and is therefore not a candidate
 *     in the synchronous modes
 * @param noReaders load balancers send no readers to the node
 * @param maintenance Regent leaves the node's PostgreSQL server alone, and does not rely on it
 * @param follows the standby from which the node streams whenever possible; if empty, it streams
 *     from the primary. The primary does not learn the position of a cascading standby, so no
 *     commit waits for one.
 * @param delay the delay before the node applies WAL, at least 1 ms; empty for no delay. A delayed
 *     standby is neither a synchronous standby nor a candidate, because both roles require it to
 *     replay the primary's recent WAL promptly (S1).
 * @param drain present while the node is drained. It changes none of the other tags (Z6).
 */
public record NodeTags(
    boolean neverPrimary,
    boolean neverSynchronous,
    boolean noReaders,
    boolean maintenance,
    Optional<NodeId> follows,
    Optional<Duration> delay,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Drain> drain) {

  /**
   * The stages of a drain. They make sure that each drain causes at most one switchover, so that an
   * aborted switchover is not tried again and again.
   */
  public enum Drain {
    /** If the node is or becomes the primary, the leader starts a switchover. */
    ORDERED,
    /** A switchover away from the node has been started. */
    SWITCHED
  }

  /** No restrictions. */
  public static final NodeTags NONE =
      new NodeTags(
          false, false, false, false, Optional.empty(), Optional.empty(), Optional.empty());

  /** The maximum delay. PostgreSQL stores it in milliseconds, in 31 bits. */
  public static final Duration LONGEST_DELAY = Duration.ofDays(24);

  /** Returns whether the node may be a synchronous standby (S1). */
  public boolean mayConfirm() {
    return mayLead() && !neverSynchronous && follows.isEmpty();
  }

  /**
   * Returns whether the node may become the primary when replication is asynchronous. In the
   * synchronous modes, it must also be allowed as a synchronous standby ({@link #mayConfirm}).
   */
  public boolean mayLead() {
    return !neverPrimary && !maintenance && delay.isEmpty();
  }

  /** Returns the tags after the node's promotion, which ends its maintenance and its delay. */
  public NodeTags serving() {
    return new NodeTags(
        neverPrimary, neverSynchronous, noReaders, false, follows, Optional.empty(), drain);
  }

  public NodeTags with(Optional<Drain> next) {
    return new NodeTags(
        neverPrimary, neverSynchronous, noReaders, maintenance, follows, delay, next);
  }

  /** Returns whether load balancers and poolers may send readers to the node as a standby. */
  public boolean takesReaders() {
    return !noReaders && !maintenance && drain.isEmpty();
  }
}
