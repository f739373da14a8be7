package dev.regent.controller.role;

import dev.regent.controller.role.choice.LastChange;
import dev.regent.controller.role.choice.RoleDecision;
import dev.regent.controller.role.choice.UnattendedPrimary;
import dev.regent.controller.role.command.CommandRules;
import dev.regent.controller.role.view.RoleView;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Voter;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.state.Phase;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Decides which voter should lead, and when a voter should be replaced (R7, L6, L7). */
public final class LeaderPlacement {
  private LeaderPlacement() {}

  /**
   * Returns the next change to the voters or the leadership. It is called when the database itself
   * needs no action.
   *
   * @param order the voters in order of preference as leader, with witnesses first
   */
  public static Optional<RoleDecision> decide(RoleView view, List<NodeId> order) {
    // Change nothing while the primary's daemon is away. A change of the voters would end the
    // voters' permits, with which the primary's guard renews the lease, and only the daemon can
    // obtain new ones (G7).
    if (UnattendedPrimary.isUnattended(view)) {
      return Optional.empty();
    }
    return replaceVoter(view)
        .or(() -> MemberChangeDecision.decide(view))
        .or(() -> outOfTouch(view))
        .or(() -> preferWitness(view, order))
        .or(() -> leaveDrained(view, order));
  }

  /** Readmits a voter that has lost its journal, if it is still the same machine (L6, L7). */
  private static Optional<RoleDecision> replaceVoter(RoleView view) {
    if (!LastChange.mayChangeVoters(view)) {
      return Optional.empty();
    }
    for (Voter named : view.state().voters().voters()) {
      Optional<Voter> back =
          CommandRules.newcomer(view, named.node())
              .filter(voter -> voter.machine().equals(named.machine()));
      if (back.isPresent() && !named.node().equals(view.self())) {
        return Optional.of(new RoleDecision.Propose(new LedgerEvent.VoterReplaced(back.get())));
      }
    }
    return Optional.empty();
  }

  /**
   * Transfers the leadership if the leader has lost two-way contact with the primary's agent,
   * although a majority of the voters does not consider the primary failed (R1). The contact must
   * have been missing for as long as Regent waits for a report ({@code LeaseTimings.patience()}).
   * The successor is a voter that has such contact (R7).
   */
  private static Optional<RoleDecision> outOfTouch(RoleView view) {
    Optional<NodeId> primary = holder(view);
    if (primary.isEmpty() || primary.get().equals(view.self())) {
      return Optional.empty();
    }
    boolean young =
        view.now().since(view.leaderMemory().leadingSince()).compareTo(view.lease().patience()) < 0;
    if (young || isInTouch(view, primary.get())) {
      return Optional.empty();
    }
    return view.contacts().stream()
        .filter(voter -> !voter.equals(primary.get()) || isAlone(view, voter))
        .filter(voter -> renewsAt(view, voter) && !isUnheard(view, primary.get(), voter))
        .findFirst()
        .map(RoleDecision.HandOver::new);
  }

  private static boolean isAlone(RoleView view, NodeId voter) {
    return view.contacts().size() == 1 && view.contacts().contains(voter);
  }

  /**
   * Returns whether a voter is receiving the lease renewals of the primary's daemon. {@link
   * #isUnheard} checks the opposite direction. One renewal may be missing. If more are missing, the
   * primary may be dead and about to be suspected (R1), and a transfer now would delay that
   * failover by an election.
   */
  private static boolean renewsAt(RoleView view, NodeId voter) {
    return view.observations()
        .slot(voter)
        .map(slot -> slot.what().slot().daemonSilence().plus(view.now().since(slot.at())))
        .filter(silence -> silence.compareTo(view.lease().oneRenewalLost()) < 0)
        .isPresent();
  }

  /**
   * Returns whether some voters' acknowledgments of lease renewals reach the primary, but this
   * voter's do not. The result is false if the primary receives none at all, as when it has no
   * lease.
   */
  private static boolean isUnheard(RoleView view, NodeId primary, NodeId voter) {
    return view.fresh(primary)
        .flatMap(NodeReport::answered)
        .filter(answered -> !answered.isEmpty() && !answered.contains(voter))
        .isPresent();
  }

  /**
   * Returns whether the leader receives the primary's reports, and they show that the primary heard
   * the leader recently. Earlier reports count too, because a daemon that has just started has not
   * heard any leader yet.
   */
  private static boolean isInTouch(RoleView view, NodeId primary) {
    return view.leaderMemory()
            .touchedAt()
            .filter(at -> view.now().since(at).compareTo(view.lease().patience()) < 0)
            .isPresent()
        || saysSo(view, primary);
  }

  private static boolean saysSo(RoleView view, NodeId primary) {
    return view.fresh(primary)
        .flatMap(NodeReport::leader)
        .filter(heard ->
            heard.term().equals(view.entry().revision().term())
                && heard.silentMillis() < view.lease().patience().toMillis())
        .isPresent();
  }

  /**
   * Returns when the primary's agent last heard this leader, according to a report that has just
   * arrived. The estimate is late by up to one network delay, and never early.
   */
  public static Optional<MonotonicTime> touched(RoleView view, NodeReport report) {
    return holder(view)
        .filter(report.session().node()::equals)
        .flatMap(primary -> report.leader())
        .filter(heard -> heard.term().equals(view.entry().revision().term()))
        .map(heard -> view.now().minus(Duration.ofMillis(heard.silentMillis())));
  }

  private static Optional<NodeId> holder(RoleView view) {
    return view.state().phase() instanceof Phase.Paused
        ? Optional.empty()
        : view.state()
            .phase()
            .leasable()
            .flatMap(token -> view.state().phase().lastHolder())
            .map(session -> session.node());
  }

  /**
   * Transfers the leadership to a witness, so that losing the primary's machine does not also lose
   * the leader. The witness may itself have just given up the leadership, and then declines to lead
   * for three election timeouts on its own clock (R7). This leader therefore waits until four
   * election timeouts have passed since the last committed entry.
   */
  private static Optional<RoleDecision> preferWitness(RoleView view, List<NodeId> order) {
    NodeId first = order.getFirst();
    boolean firstIsWitness = !view.dataNodes().contains(first);
    return firstIsWitness && mayTakeOver(view, first)
        ? Optional.of(new RoleDecision.HandOver(first))
        : Optional.empty();
  }

  /**
   * Transfers the leadership away from a drained node, so that stopping its machine causes no
   * election (Z6).
   */
  private static Optional<RoleDecision> leaveDrained(RoleView view, List<NodeId> order) {
    if (!view.state().isDrained(view.self())) {
      return Optional.empty();
    }
    return order.stream()
        .filter(voter -> mayTakeOver(view, voter))
        .min(Comparator.comparing(view.state()::isLastPromoted))
        .map(RoleDecision.HandOver::new);
  }

  private static boolean mayTakeOver(RoleView view, NodeId voter) {
    return !voter.equals(view.self())
        && !view.state().isDrained(voter)
        && isCalm(view)
        && view.contacts().contains(voter)
        && holder(view)
            .filter(primary -> renewsAt(view, voter) && !isUnheard(view, primary, voter))
            .isPresent();
  }

  private static boolean isCalm(RoleView view) {
    Duration rest = view.election().electionTimeout().multipliedBy(4);
    return view.state().phase() instanceof Phase.Primary
        && view.now().since(view.leaderMemory().committedAt()).compareTo(rest) >= 0;
  }
}
