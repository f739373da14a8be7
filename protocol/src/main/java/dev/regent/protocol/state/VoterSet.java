package dev.regent.protocol.state;

import dev.regent.protocol.Invariants;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Voter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The voters, and the revision at which this set was established (L7).
 *
 * @param since the revision of the ledger's first entry, or of the change that made this set
 * @param former the voters before the newest voter joined, present until that voter votes. Until
 *     then a majority of either set decides, because the new voter may never appear (M2).
 * @param left the voters that left most recently. They keep answering in elections and
 *     acknowledging ledger entries, but only a node that still uses an older voter set counts their
 *     answers. They can join again only with a new journal (M3, M5).
 */
public record VoterSet(
    Revision since, List<Voter> voters, Optional<List<Voter>> former, Optional<List<Voter>> left) {
  private static final int LEFT_KEPT = 8;

  public VoterSet {
    voters = voters.stream().sorted(Comparator.comparing(Voter::node)).toList();
    Invariants.require(
        voters.stream().map(Voter::node).distinct().count() == voters.size(),
        "each node votes once in " + voters);
  }

  /** Creates a set that no voter has joined or left. */
  public VoterSet(Revision since, List<Voter> voters) {
    this(since, voters, Optional.empty(), Optional.empty());
  }

  /** Returns the size of a majority of these voters. */
  public int majority() {
    return voters.size() / 2 + 1;
  }

  public List<NodeId> nodes() {
    return voters.stream().map(Voter::node).toList();
  }

  public boolean names(Voter voter) {
    return isAmong(voter, voters);
  }

  public Optional<Voter> of(NodeId node) {
    for (Voter voter : voters) {
      if (voter.node().equals(node)) {
        return Optional.of(voter);
      }
    }
    return Optional.empty();
  }

  /**
   * Returns whether a change of voters is still open: as far as the ledger knows, the newest voter
   * has not begun to vote (M2).
   */
  public boolean isOpen() {
    return former.isPresent();
  }

  public boolean hasLeft(Voter voter) {
    return isAmong(voter, left.orElse(List.of()));
  }

  /**
   * Returns whether the given voters are a majority. Each counts once, and only if this set names
   * it.
   */
  public boolean isMajority(Collection<Voter> some) {
    return isMajority(voter -> isAmong(voter, some));
  }

  /**
   * Returns whether the voters that meet the condition are a majority of this set or, while a
   * change is open, of the former set. That is safe because the sets differ by one voter, so any
   * two such majorities share a voter.
   */
  public boolean isMajority(Predicate<Voter> condition) {
    return isMajorityOf(voters, condition)
        || former.filter(before -> isMajorityOf(before, condition)).isPresent();
  }

  private static boolean isMajorityOf(List<Voter> set, Predicate<Voter> condition) {
    int found = 0;
    for (Voter voter : set) {
      found += condition.test(voter) ? 1 : 0;
    }
    return 2 * found > set.size();
  }

  private static boolean isAmong(Voter voter, Collection<Voter> some) {
    for (Voter each : some) {
      if (each.isSame(voter)) {
        return true;
      }
    }
    return false;
  }

  /** Returns the set after a voter has lost its journal and come back with a new one (L6). */
  public VoterSet replaced(Voter successor, Revision since) {
    return new VoterSet(
        since,
        voters.stream()
            .map(voter -> voter.node().equals(successor.node()) ? successor : voter)
            .toList(),
        former,
        left);
  }

  VoterSet joinedBy(Voter newcomer, Revision at) {
    return new VoterSet(
        at,
        Stream.concat(voters.stream(), Stream.of(newcomer)).toList(),
        Optional.of(voters),
        left);
  }

  VoterSet settled(Revision at) {
    return new VoterSet(at, voters, Optional.empty(), left);
  }

  /**
   * Returns whether a voter may leave now. While a change is open, only the newly added voter may
   * leave. It must be removable, because it may never begin to vote, and the change would then stay
   * open forever (M4).
   */
  public boolean mayLeave(NodeId node) {
    Predicate<Voter> isIt = voter -> voter.node().equals(node);
    return voters.stream().anyMatch(isIt)
        && former.filter(before -> before.stream().anyMatch(isIt)).isEmpty();
  }

  VoterSet leftBy(NodeId node, Revision at) {
    List<Voter> gone = new ArrayList<>(left.orElse(List.of()));
    of(node).ifPresent(gone::add);
    return new VoterSet(
        at,
        voters.stream().filter(voter -> !voter.node().equals(node)).toList(),
        Optional.empty(),
        Optional.of(List.copyOf(gone.subList(Math.max(0, gone.size() - LEFT_KEPT), gone.size()))));
  }
}
