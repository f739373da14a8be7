package dev.regent.controller.role;

import dev.regent.controller.role.choice.LastChange;
import dev.regent.controller.role.choice.RoleDecision;
import dev.regent.controller.role.command.MemberRules;
import dev.regent.controller.role.command.PlannedChanges;
import dev.regent.controller.role.view.Observations;
import dev.regent.controller.role.view.RoleView;
import dev.regent.protocol.Member;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.NodeTask;
import dev.regent.protocol.Voter;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.message.Message;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.state.Phase;
import java.util.List;
import java.util.Optional;

/**
 * Carries out requested changes to the voters and data nodes, one at a time, while the database
 * needs no other action (M1 to M4, M9).
 */
final class MemberChangeDecision {
  private MemberChangeDecision() {}

  static Optional<RoleDecision> decide(RoleView view) {
    DatabaseState state = view.state();
    if (!(state.phase() instanceof Phase.Primary primary) || state.members().isEmpty()) {
      return Optional.empty();
    }
    List<Member> members = state.members().get();
    return endTask(view, members)
        .or(() -> settle(view))
        .or(() -> takeBack(view))
        .or(() -> changeVoters(view, members))
        .or(() -> removeNode(view, primary, members))
        .map(RoleDecision.Propose::new);
  }

  private static Optional<LedgerEvent> endTask(RoleView view, List<Member> members) {
    return members.stream()
        .filter(member -> member.task().isPresent())
        .filter(member ->
            view.fresh(member.node())
                .filter(report -> isRunning(view, report))
                .flatMap(NodeReport::taskDone)
                .equals(member.task().map(NodeTask::ordered)))
        .findFirst()
        .map(member -> new LedgerEvent.TaskEnded(member.node()));
  }

  /**
   * Returns whether the node's server runs in its role. An ordered task, such as a restart or a
   * reinitialization, ends only then. The agent's word is not enough, because it reports a restart
   * as done when the server has stopped, before it starts again.
   */
  private static boolean isRunning(RoleView view, NodeReport report) {
    return report.session().node().equals(view.serving().holder().node())
        ? report.isWritable()
        : report.postgres().status() == PostgresStatus.STANDBY;
  }

  /**
   * Completes the addition of a voter once the new voter is voting, and its initial wait is over.
   * During that wait it cannot yet be relied on to grant a lease or to notice a failed primary
   * (V3). Until the addition is complete, a majority of the former voter set can decide too (M2).
   */
  private static Optional<LedgerEvent> settle(RoleView view) {
    List<Voter> former = view.state().voters().former().orElse(List.of());
    return view.state().voters().voters().stream()
        .filter(voter -> view.state().voters().isOpen())
        .filter(voter -> former.stream().noneMatch(voter::isSame))
        .filter(voter -> told(view, voter).filter(slot -> slot.slot().opinion()).isPresent())
        .findFirst()
        .map(votes -> new LedgerEvent.VotersSettled());
  }

  /**
   * Removes a new voter that lost its journal before it voted, because its addition can then never
   * be completed (M2).
   */
  private static Optional<LedgerEvent> takeBack(RoleView view) {
    return view.state().voters().voters().stream()
        .filter(voter -> view.state().voters().isOpen() && LastChange.isLongAgo(view))
        .filter(voter -> view.state().voters().mayLeave(voter.node()))
        .filter(voter -> hello(view, voter.node()).filter(now -> !now.isSame(voter)).isPresent())
        .findFirst()
        .map(voter -> new LedgerEvent.VoterRemoved(voter.node()));
  }

  private static Optional<LedgerEvent> changeVoters(RoleView view, List<Member> members) {
    return addVoter(view, members)
        .or(() -> removeVoter(view, members))
        .filter(_ -> !PlannedChanges.delaysVoterChange(view));
  }

  /**
   * Makes a voter of a member that is meant to vote (M3). The member must first have announced its
   * journal in a hello message, and must have stored the newest entry in that journal.
   */
  private static Optional<LedgerEvent> addVoter(RoleView view, List<Member> members) {
    if (!LastChange.mayChangeVoters(view)) {
      return Optional.empty();
    }
    return members.stream()
        .filter(member -> member.votes() && view.state().voters().of(member.node()).isEmpty())
        .flatMap(member -> hello(view, member.node()).stream())
        .filter(voter -> told(view, voter).isPresent() && !view.state().voters().hasLeft(voter))
        .findFirst()
        .map(LedgerEvent.VoterAdded::new);
  }

  private static Optional<Voter> hello(RoleView view, NodeId node) {
    return Optional.ofNullable(view.observations().hellos().get(node))
        .map(Observations.Heard::what)
        .map((Message.Hello said) -> new Voter(node, said.incarnation(), said.machine()));
  }

  /**
   * Returns the voter's recent report of its lease slot, if that report comes from the journal
   * (incarnation) that {@code voter} names, and shows that the newest entry is stored.
   */
  private static Optional<Observations.ToldSlot> told(RoleView view, Voter voter) {
    return view.observations()
        .slot(voter.node())
        .filter(heard -> heard.isWithin(view.election().electionTimeout(), view.now()))
        .map(Observations.Heard::what)
        .filter(told -> told.voter().isSame(voter) && told.accepted().equals(view.revision()));
  }

  /**
   * Removes a voter. A new voter that never began to vote may be removed even while its own
   * addition is incomplete.
   */
  private static Optional<LedgerEvent> removeVoter(RoleView view, List<Member> members) {
    if (!LastChange.isLongAgo(view)
        || view.state().voters().voters().size() <= MemberRules.FEWEST_VOTERS) {
      return Optional.empty();
    }
    return members.stream()
        .filter(member -> !member.votes() && view.state().voters().mayLeave(member.node()))
        .findFirst()
        .map(member -> new LedgerEvent.VoterRemoved(member.node()));
  }

  /**
   * Removes a leaving node once the primary's PostgreSQL no longer relies on it and its own server
   * has stopped (M9).
   */
  private static Optional<LedgerEvent> removeNode(
      RoleView view, Phase.Primary primary, List<Member> members) {
    boolean obeyed =
        !view.state().isSynchronous()
            || view.fresh(primary.holder())
                .flatMap(NodeReport::sync)
                .filter(sync -> sync.rule().equals(view.state().syncRule()))
                .isPresent();
    return members.stream()
        .filter(Member::leaving)
        .map(Member::node)
        .filter(node -> obeyed && view.state().voters().of(node).isEmpty())
        .filter(node -> !view.state().countsOn(node) && hasLetGo(view, node))
        .findFirst()
        .map(LedgerEvent.NodeRemoved::new);
  }

  /**
   * Returns whether the node's server has stopped. A silent node counts as stopped, and is told to
   * stop its server when it is next heard from (M10).
   */
  private static boolean hasLetGo(RoleView view, NodeId node) {
    return view.fresh(node)
        .map(report -> report.postgres().status())
        .filter(status -> status != PostgresStatus.STOPPED && status != PostgresStatus.ABSENT)
        .isEmpty();
  }
}
