package dev.regent.protocol.state;

import dev.regent.protocol.Invariants;
import dev.regent.protocol.Member;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.NodeTags;
import dev.regent.protocol.NodeTask;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Session;
import dev.regent.protocol.SyncSet;
import dev.regent.protocol.event.DrainEvent;
import dev.regent.protocol.event.LedgerEvent;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * Applies the events that change the nodes of a running cluster (M1, M8, M9). Except in a disaster
 * recovery, nodes join and leave only while a primary serves, so that a role transition ends with
 * the same nodes as it began.
 */
final class MemberChange {
  private MemberChange() {}

  /**
   * Records the members, or new addresses for members that are already recorded. From the first
   * time on, the ledger defines the members, and the configuration files do not.
   */
  static DatabaseState recorded(DatabaseState state, LedgerEvent.MembersRecorded recorded) {
    Invariants.require(
        state.members().stream().allMatch(known -> isOnlyMoved(known, recorded.members())),
        "the members are recorded once, and later only their addresses (M19)");
    List<NodeId> nodes = recorded.members().stream().map(Member::node).toList();
    Invariants.require(
        nodes.containsAll(state.voters().nodes()), "every voter is a member, in " + nodes);
    return state.with(sorted(recorded.members()));
  }

  private static boolean isOnlyMoved(List<Member> before, List<Member> after) {
    return !before.equals(after)
        && before.size() == after.size()
        && IntStream.range(0, before.size())
            .allMatch(i -> before.get(i).at(after.get(i)).equals(after.get(i)));
  }

  static DatabaseState added(DatabaseState state, LedgerEvent.NodeAdded added) {
    requirePrimary(state);
    Member member = added.member();
    Invariants.require(state.member(member.node()).isEmpty(), member.node() + " is new");
    List<Member> members = new ArrayList<>(members(state));
    members.add(member);
    return state.with(sorted(members));
  }

  static DatabaseState ordered(DatabaseState state, LedgerEvent.VoteOrdered ordered) {
    requirePrimary(state);
    return changed(state, ordered.node(), member -> member.voting(ordered.votes()));
  }

  /**
   * Marks a node as leaving, so that the cluster stops relying on it. The primary cannot leave
   * (M9).
   */
  static DatabaseState leaving(DatabaseState state, LedgerEvent.NodeLeaving leaving) {
    requirePrimary(state);
    requireStandby(state, leaving.node());
    return changed(state, leaving.node(), member -> member.voting(false).leaving(true));
  }

  /**
   * Removes a node. It must no longer be a voter, and neither the synchronous set nor
   * synchronous_standby_names may still name it (M9).
   */
  static DatabaseState removed(DatabaseState state, LedgerEvent.NodeRemoved removed) {
    requirePrimary(state);
    NodeId node = removed.node();
    requireStandby(state, node);
    Invariants.require(state.isLeaving(node), node + " leaves before it is removed");
    Invariants.require(
        !state.countsOn(node) && state.voters().of(node).isEmpty(),
        "nobody counts on %s any more (M9)".formatted(node));
    return state.with(
        members(state).stream().filter(member -> !member.node().equals(node)).toList());
  }

  /**
   * Cancels what does not suit a node that has been promoted: its removal from the cluster, a
   * pending task such as a restart, its maintenance mode and its delay in applying WAL (M9).
   */
  static DatabaseState staying(DatabaseState state, NodeId promoted) {
    return state.member(promoted).isPresent()
        ? changed(state, promoted, MemberChange::serving)
        : state;
  }

  private static Member serving(Member member) {
    Member staying = member.leaving(false).with(Optional.empty());
    return member.tags().map(NodeTags::serving).map(staying::with).orElse(staying);
  }

  /**
   * Changes a node's priority and its tags, which are the operator's restrictions on it. This is
   * allowed in any phase, even without a primary, because the operator may have to lift a tag that
   * keeps the only remaining node from being promoted.
   */
  static DatabaseState tagged(DatabaseState state, LedgerEvent.NodeTagged tagged) {
    if (tagged.tags().maintenance()) {
      requireStandby(state, tagged.node());
    }
    return changed(
        state, tagged.node(), member -> member.withPriority(tagged.priority()).with(tagged.tags()));
  }

  static DatabaseState zoned(DatabaseState state, LedgerEvent.ZoneChanged change) {
    requirePrimary(state);
    return changed(state, change.node(), member -> member.in(change.zone()));
  }

  /** Begins or ends a drain, and leaves the operator's other tags as they are (Z6). */
  static DatabaseState drained(DatabaseState state, DrainEvent event) {
    Optional<NodeTags.Drain> stage =
        Optional.of(NodeTags.Drain.ORDERED).filter(_ -> event instanceof DrainEvent.Drained);
    DatabaseState next = state;
    for (NodeId node : event.nodes()) {
      next = inStage(next, node, stage);
    }
    return next;
  }

  /**
   * Records that a switchover away from a drained primary has started, so that it is not tried
   * again after an abort (Z6).
   */
  static DatabaseState switching(DatabaseState state, NodeId primary) {
    return state.isDrained(primary)
        ? inStage(state, primary, Optional.of(NodeTags.Drain.SWITCHED))
        : state;
  }

  private static DatabaseState inStage(
      DatabaseState state, NodeId node, Optional<NodeTags.Drain> stage) {
    return changed(state, node, member -> member.with(state.tags(node).with(stage)));
  }

  /**
   * Gives each of the nodes a task, such as a restart or a reinitialization. It replaces any task
   * that the node has not done yet.
   */
  static DatabaseState tasked(
      DatabaseState state, Revision revision, LedgerEvent.TaskOrdered ordered) {
    requirePrimary(state);
    DatabaseState next = state;
    for (NodeId node : ordered.nodes()) {
      if (ordered.kind().isCopy()) {
        requireStandby(state, node);
      }
      var task = Optional.of(new NodeTask(ordered.kind(), revision, ordered.source()));
      next = changed(next, node, member -> member.with(task));
    }
    return next;
  }

  static DatabaseState ended(DatabaseState state, LedgerEvent.TaskEnded ended) {
    return changed(state, ended.node(), member -> member.with(Optional.empty()));
  }

  /**
   * Adds one voter. The new voter counts only once a majority of the previous voters has committed
   * this change (M1, M3).
   */
  static DatabaseState joined(
      DatabaseState state, Revision revision, LedgerEvent.VoterAdded added) {
    requirePrimary(state);
    Invariants.require(!state.voters().isOpen(), "one change of voters at a time (M4)");
    Invariants.require(
        state.voters().of(added.voter().node()).isEmpty() && !state.voters().hasLeft(added.voter()),
        "%s is new among the voters (M3)".formatted(added.voter()));
    return state.with(state.voters().joinedBy(added.voter(), revision));
  }

  static DatabaseState settled(DatabaseState state, Revision revision) {
    Invariants.require(state.voters().isOpen(), "a change of voters is open (M2)");
    return state.with(state.voters().settled(revision));
  }

  static DatabaseState left(
      DatabaseState state, Revision revision, LedgerEvent.VoterRemoved removed) {
    requirePrimary(state);
    Invariants.require(
        state.voters().mayLeave(removed.node()), "one change of voters at a time (M4)");
    return state.with(state.voters().leftBy(removed.node(), revision));
  }

  /**
   * Applies a disaster recovery, which makes the one surviving node the only member and the only
   * voter. That node is then granted the primary role in the same way as the first primary of a new
   * cluster (L9).
   */
  static DatabaseState recovered(
      DatabaseState state, Revision revision, LedgerEvent.ClusterRecovered event) {
    Invariants.require(
        event.formation().supersedes(state.formation()), "a recovery begins a new formation (L9)");
    return state
        .restores()
        .map(restores -> state.with(restores.with(Optional.empty())))
        .orElse(state)
        .with(event.formation())
        .with(new VoterSet(revision, List.of(event.voter())))
        .with(List.of(event.member()))
        .with(new Phase.Vacant())
        .neverPromoted()
        .with(SyncSet.ALONE, Optional.empty())
        .with(state.wantedMode(), state.order().map(order -> order.with(Optional.empty())))
        .with(state.highestTimeline().withUnseen())
        .withSchedule(List.of());
  }

  private static DatabaseState changed(
      DatabaseState state, NodeId node, UnaryOperator<Member> change) {
    Invariants.require(state.member(node).isPresent(), node + " is a member");
    return state.with(
        members(state).stream()
            .map(member -> member.node().equals(node) ? change.apply(member) : member)
            .toList());
  }

  private static List<Member> members(DatabaseState state) {
    Invariants.require(state.members().isPresent(), "the members are recorded first");
    return state.members().orElseThrow();
  }

  private static List<Member> sorted(List<Member> members) {
    return members.stream().sorted(Comparator.comparing(Member::node)).toList();
  }

  private static void requirePrimary(DatabaseState state) {
    Invariants.require(
        state.phase() instanceof Phase.Primary, "members change under a serving primary only (M1)");
  }

  private static void requireStandby(DatabaseState state, NodeId node) {
    Invariants.require(
        state.phase().lastHolder().map(Session::node).filter(node::equals).isEmpty(),
        "the primary hands over before it leaves (M9)");
  }
}
