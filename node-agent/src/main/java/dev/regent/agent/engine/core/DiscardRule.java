package dev.regent.agent.engine.core;

import dev.regent.protocol.Lsn;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.SystemId;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.report.ProblemCode;
import dev.regent.protocol.wal.AcknowledgedPosition;
import dev.regent.protocol.wal.Lineage;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The one rule that says whether a node may give up its WAL without an operator, in a rewind, a new
 * copy or a repair (A2). It may if a primary of the ledger wrote all that the present primary
 * lacks, and none of that was acknowledged.
 */
public final class DiscardRule {
  private DiscardRule() {}

  /**
   * What is known of the node that is to follow.
   *
   * @param lineage the history of the node's newest timeline
   * @param end the end of its last whole record; empty if its server cannot recover that far
   * @param acknowledged the acknowledged positions that this node has stored (A1)
   */
  public record Own(
      Lineage lineage, Optional<Lsn> end, ByHand byHand, List<AcknowledgedPosition> acknowledged) {}

  /** Whether the node's server has run as a primary without a promotion by Regent. */
  public enum ByHand {
    NEVER,
    /** That began its newest timeline, on which no transaction has ended. */
    WITHOUT_COMMITS,
    WITH_COMMITS
  }

  /**
   * What is known of the primary.
   *
   * @param continued the timelines that a primary began at the end of its own WAL, as after a
   *     restart
   * @param lossAccepted the timelines that began with an operator's consent to a loss
   */
  public record Primary(
      SystemId systemId,
      Lineage lineage,
      Lsn flushed,
      Set<TimelineId> continued,
      Set<TimelineId> lossAccepted) {

    /** Returns whether an operator has accepted a loss after this timeline had begun. */
    boolean isLossAcceptedAfter(TimelineId timeline) {
      return lossAccepted.stream().anyMatch(accepted -> accepted.compareTo(timeline) > 0);
    }
  }

  /** Why the WAL must stay until an operator chooses. */
  public sealed interface Obstacle {
    /** The node may have commits that no primary of the ledger has made. */
    record CommitsByHand() implements Obstacle {}

    /** The primary lacks WAL up to {@code position} that may have been acknowledged. */
    record LostByPrimary(WalPosition position) implements Obstacle {}

    default ProblemCode code() {
      return switch (this) {
        case CommitsByHand _ -> ProblemCode.PROMOTED_BY_HAND;
        case LostByPrimary _ -> ProblemCode.PRIMARY_LOST_WAL;
      };
    }

    /** Says what is at stake, and names the operator's choices. */
    default String message(NodeId node, NodeId primary) {
      String finding =
          switch (this) {
            case CommitsByHand _ ->
                "%1$s has run as a primary without Regent, and may have commits that the primary"
                    + " %2$s lacks.";
            case LostByPrimary(WalPosition position) ->
                "acknowledged commits may be missing on the primary %2$s, as after a return from an"
                    + " older snapshot. It lacks WAL that %1$s has, up to "
                    + position
                    + ".";
          };
      return (finding
              + " Regent leaves %1$s as it is until you choose. To keep the commits on %1$s and"
              + " give up those that only %2$s has, run \"regent failover --target %1$s"
              + " --accept-data-loss\". To go on with %2$s and give up the commits that only %1$s"
              + " has, run \"regent reinit --node %1$s\", which keeps the old directory aside. In"
              + " protection mode, that needs another standby or a change to availability mode")
          .formatted(node, primary);
    }
  }

  /** Returns why the node's WAL must stay, if it must. */
  public static Optional<Obstacle> obstacle(Own own, Primary primary) {
    // The ledger gives each primary a timeline above all that it has used (S5).
    boolean isUnknown = own.lineage().timeline().compareTo(primary.lineage().timeline()) > 0;
    if (isUnknown || own.byHand() != ByHand.NEVER) {
      return isAncestor(own, primary) || isEmptyBranch(own, primary)
          ? Optional.empty()
          : Optional.of(new Obstacle.CommitsByHand());
    }
    List<TimelineId> continued =
        primary.continued().stream().filter(one -> !primary.isLossAcceptedAfter(one)).toList();
    return own.end()
        .filter(end ->
            isAhead(own, end, primary)
                || lostAtRestart(primary.lineage(), continued, own.lineage(), end).isPresent())
        .map(end -> new WalPosition(own.lineage().timeline(), end))
        .or(() -> acknowledgedOnlyHere(own, primary))
        .map(Obstacle.LostByPrimary::new);
  }

  /**
   * Returns whether the primary's history continues exactly at the end of the node's WAL, as after
   * a switchover by hand. The primary then has all of that WAL, whichever server wrote it.
   */
  public static boolean isAncestor(Own own, Primary primary) {
    return own.end()
        .map(end -> new WalPosition(own.lineage().timeline(), end))
        .filter(primary.lineage().forks()::contains)
        .isPresent();
  }

  private static boolean isEmptyBranch(Own own, Primary primary) {
    List<WalPosition> forks = own.lineage().forks();
    return own.byHand() == ByHand.WITHOUT_COMMITS
        && !forks.isEmpty()
        && primary.lineage().contains(forks.getLast());
  }

  /**
   * A primary sends only WAL that it has flushed, so no standby is ahead unless it has lost some.
   */
  private static boolean isAhead(Own own, Lsn end, Primary primary) {
    return own.lineage()
        .clip(new WalPosition(primary.lineage().timeline(), end))
        .filter(reached -> !primary.flushed().isAtLeast(reached.lsn()))
        .isPresent();
  }

  /**
   * Returns the fork at which a restarted primary left its own timeline, if it had already sent
   * later WAL to a receiver. Being past any other fork proves no loss, because the WAL there may
   * never have been acknowledged.
   *
   * @param receiver the history of the timeline on which the receiver's WAL ends
   * @param end the end of the receiver's last whole record
   */
  public static Optional<WalPosition> lostAtRestart(
      Lineage primary, Collection<TimelineId> continued, Lineage receiver, Lsn end) {
    List<WalPosition> forks = primary.forks();
    for (int i = 0; i < forks.size(); i++) {
      WalPosition fork = forks.get(i);
      TimelineId next = i + 1 < forks.size() ? forks.get(i + 1).timeline() : primary.timeline();
      Optional<WalPosition> received = receiver.clip(new WalPosition(fork.timeline(), end));
      if (continued.contains(next) && received.filter(one -> !primary.contains(one)).isPresent()) {
        return Optional.of(fork);
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the end of acknowledged WAL that the node has and the primary lacks, if there is any.
   */
  private static Optional<WalPosition> acknowledgedOnlyHere(Own own, Primary primary) {
    return own.acknowledged().stream()
        .filter(one -> one.synchronous() && one.systemId().equals(primary.systemId()))
        .filter(one -> !primary.isLossAcceptedAfter(one.timeline()))
        .flatMap(one -> own.lineage().clip(one.position()).stream())
        .map(reached ->
            own.end()
                .filter(reached.lsn()::isAtLeast)
                .map(end -> new WalPosition(reached.timeline(), end))
                .orElse(reached))
        .filter(reached -> !primary.lineage().contains(reached))
        .findFirst();
  }
}
