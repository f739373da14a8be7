package dev.regent.agent.service.pooler.address.core;

import dev.regent.agent.service.pooler.address.core.AddressView.Peer;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.pooler.AddressReport;
import dev.regent.protocol.pooler.PoolerVerdict;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides whether this data node holds the pooler's address (E1). It has no side effects.
 *
 * <p>Two holders at once would break connections but lose no data, so there is no lease. Each node
 * decides from the others' reports, and the kernel removes the address of a daemon that no longer
 * renews it.
 *
 * @param generation a number that is higher for a node that took the address later; present while
 *     this node holds the address. See {@link AddressReport}.
 * @param steadySince since when the daemon has run without freezing, and has had a majority
 * @param firstWorked when this node's pooler first worked after the node had learned of the address
 * @param former the other node that was last heard to hold the address
 */
public record AddressChoice(
    Optional<Long> generation,
    MonotonicTime lastStep,
    MonotonicTime steadySince,
    Optional<MonotonicTime> firstWorked,
    Optional<MonotonicTime> failingSince,
    Optional<Former> former) {

  /**
   * The lifetime of the address in the kernel. It is longer than the 30 s after which systemd
   * restarts a frozen daemon.
   */
  public static final Duration LIFETIME = Duration.ofSeconds(40);

  /**
   * How long a failing pooler may take to recover before the address moves. A move resets every
   * client connection.
   */
  private static final Duration GRACE = Duration.ofSeconds(1);

  /** If two calls of {@link #observe} are further apart than this, the daemon was frozen. */
  private static final Duration LONGEST_STEP = Duration.ofSeconds(1);

  /** A node that held the address, and when that was last known. */
  public record Former(NodeId node, MonotonicTime at) {}

  /** What to do with the address on this machine. */
  public enum Action {
    NONE,

    /** Add the address, unless another machine answers for it on the network. */
    TAKE_IF_FREE,

    /**
     * Add the address without probing, because its last holder has released it or serves no client.
     */
    TAKE,

    /** Renew the address's lifetime. */
    RENEW,

    /** Renew the address's lifetime, and announce it to the other machines on the network. */
    ANNOUNCE,

    /** Let open transactions finish, and then remove the address. */
    HAND_OVER,

    RELEASE
  }

  /** Begins with an address that an earlier daemon has left on the device, or without one. */
  public static AddressChoice start(boolean isInherited, MonotonicTime now) {
    return new AddressChoice(
        Optional.of(0L).filter(_ -> isInherited),
        now,
        now,
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  public boolean holds() {
    return generation.isPresent();
  }

  /** Returns this state, updated with what the node knows now. Call this before {@link #action}. */
  public AddressChoice observe(AddressView view) {
    MonotonicTime now = view.now();
    boolean wasAwake = now.since(lastStep).compareTo(LONGEST_STEP) <= 0;
    return new AddressChoice(
        generation,
        now,
        wasAwake && view.majority() ? steadySince : now,
        firstWorked.or(() -> Optional.of(now).filter(_ -> view.verdict().takesClients())),
        works(view) ? Optional.empty() : failingSince.or(() -> Optional.of(now)),
        otherHolder(view).map(node -> new Former(node, now)).or(() -> former));
  }

  /** Notes that this node has added the address. */
  public AddressChoice taken(AddressView view) {
    long newest = view.others().stream().mapToLong(Peer::generation).max().orElse(0);
    return with(Optional.of(newest + 1));
  }

  /** Notes that the address is no longer on this machine. */
  public AddressChoice released() {
    return with(Optional.empty());
  }

  private AddressChoice with(Optional<Long> next) {
    return new AddressChoice(
        next, lastStep, steadySince, firstWorked, failingSince, Optional.empty());
  }

  public AddressReport report(String address, AddressView view) {
    return new AddressReport(
        address, holds() ? works(view) : isReady(view), generation, otherHolder(view));
  }

  public Action action(AddressView view) {
    return holds() ? asHolder(view) : asCandidate(view);
  }

  private Action asHolder(AddressView view) {
    if (view.heard().stream().anyMatch(peer -> peer.holds() && yieldsTo(peer, view))) {
      return Action.RELEASE;
    }
    boolean hasSuccessor = view.heard().stream().anyMatch(Peer::isReady);
    boolean lasts = failingSince.filter(since -> hasLasted(since, GRACE)).isPresent();
    return switch (view.verdict()) {
      // A working pooler fails its clients only if the machine cannot hold the address.
      case SERVING, WAITING -> lasts && hasSuccessor ? Action.RELEASE : keep(view);
      case STARTING -> Action.NONE;
      case STOPPING -> hasSuccessor ? Action.HAND_OVER : keep(view);
      case CUT_OFF -> Action.RELEASE;
      case PRIMARY_UNREACHABLE, NO_PRIMARY, DOWN -> {
        boolean mayHaveSuccessor = hasSuccessor || view.heard().size() < view.others().size();

        yield mayHaveSuccessor && lasts ? Action.RELEASE : Action.RENEW;
      }
    };
  }

  /**
   * Keeps the address, and announces it only after this daemon has run for a while with a majority
   * and without freezing. While this node was frozen or cut off, another node may have taken the
   * address, and an announcement would draw that node's clients away.
   */
  private Action keep(AddressView view) {
    return isSteady(view) ? Action.ANNOUNCE : Action.RENEW;
  }

  /**
   * Returns whether this node must release the address to another node that holds it too. If only
   * one of the two poolers works, its node keeps the address. Otherwise the node that took the
   * address later keeps it, because the clients are connected to that node.
   */
  private boolean yieldsTo(Peer rival, AddressView view) {
    if (rival.isReady() != works(view)) {
      return rival.isReady();
    }
    long own = generation.orElseThrow();
    return rival.generation() == own
        ? rival.node().compareTo(view.self()) < 0
        : rival.generation() > own;
  }

  private Action asCandidate(AddressView view) {
    boolean hasSettled =
        firstWorked.filter(since -> hasLasted(since, view.timings().settling())).isPresent();
    if (!isReady(view) || !hasSettled || isHeldElsewhere(view) || !isPreferred(view)) {
      return Action.NONE;
    }
    boolean isAbandoned =
        view.silentHolders().isEmpty()
            ? wasJustReleased(view)
            : isSteady(view) && view.silentHolders().stream().noneMatch(peer -> serves(peer, view));
    return isAbandoned ? Action.TAKE : Action.TAKE_IF_FREE;
  }

  /** Returns whether another node reports that it holds the address, or that a third node does. */
  public static boolean isHeldElsewhere(AddressView view) {
    return otherHolder(view).isPresent()
        || view.heard().stream()
            .flatMap(peer -> peer.report().flatMap(AddressReport::otherHolder).stream())
            .anyMatch(node -> !node.equals(view.self()));
  }

  private static Optional<NodeId> otherHolder(AddressView view) {
    return view.heard().stream().filter(Peer::holds).map(Peer::node).findFirst();
  }

  /**
   * Returns whether this node is the best of the ready ones: the primary, or else the first by
   * name. On the primary, the address saves a network hop, and clients depend on one machine only.
   */
  private static boolean isPreferred(AddressView view) {
    return Stream.concat(
            Stream.of(view.self()), view.heard().stream().filter(Peer::isReady).map(Peer::node))
        .min(
            Comparator.comparing((NodeId node) -> !view.primary().equals(Optional.of(node)))
                .thenComparing(Comparator.naturalOrder()))
        .equals(Optional.of(view.self()));
  }

  /**
   * Returns whether the last holder has just reported that it released the address. A report that
   * does not mention the address proves nothing, because a restarted daemon sends such reports
   * while its machine still has the address.
   */
  private boolean wasJustReleased(AddressView view) {
    return former
        .filter(last -> !hasLasted(last.at(), view.timings().silence()))
        .filter(last ->
            view.heard().stream()
                .anyMatch(peer -> peer.node().equals(last.node()) && peer.report().isPresent()))
        .isPresent();
  }

  /**
   * Returns whether the pooler of a node that has stopped reporting probably still serves clients.
   * PgBouncer runs without its daemon, but cannot then follow a change of primary.
   */
  private static boolean serves(Peer silent, AddressView view) {
    boolean isOutdated =
        silent.target().isPresent()
            && view.primary().isPresent()
            && !silent.target().equals(view.primary());
    return silent.answers() && !isOutdated;
  }

  /**
   * Returns whether this node can take the address. While its pooler keeps the clients waiting for
   * a primary, the node must also be getting reports from the node that the ledger names as the
   * primary, if there is one. Without those reports, the pooler is likely to close its ports soon.
   */
  private static boolean isReady(AddressView view) {
    boolean hearsPrimary =
        view.others().stream()
            .filter(peer -> view.primary().equals(Optional.of(peer.node())))
            .allMatch(view::isHeard);
    return view.canHold()
        && (view.majority() || view.paused())
        && (view.verdict() == PoolerVerdict.SERVING
            || (view.verdict() == PoolerVerdict.WAITING && hearsPrimary));
  }

  private static boolean works(AddressView view) {
    return view.canHold()
        && (view.verdict().takesClients() || view.verdict() == PoolerVerdict.STARTING);
  }

  private boolean isSteady(AddressView view) {
    return hasLasted(steadySince, view.timings().settling());
  }

  private boolean hasLasted(MonotonicTime since, Duration time) {
    return lastStep.since(since).compareTo(time) >= 0;
  }
}
