package dev.regent.agent.holder;

import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Session;
import dev.regent.protocol.Term;
import dev.regent.protocol.Token;
import dev.regent.protocol.message.Desired;
import dev.regent.protocol.message.Instruction;
import dev.regent.protocol.message.Message;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.text.MessageText;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The entry point to the decisions of one data node's agent.
 *
 * <p>The daemon's actor and the simulator drive the agent with {@link #initial}, {@link #decide}
 * and {@link #nextWake}.
 */
public final class Agent {
  private Agent() {}

  /**
   * The session that a new daemon takes over from the guard (H3).
   *
   * @param armed the token under which the guard is enforcing a lease deadline. If there is one,
   *     the previous daemon may have added the VIP (P1), and may have signaled a promotion that is
   *     not visible yet. A server in recovery may then still become writable until it has been
   *     stopped (V4).
   * @param fired whether the guard has killed the server at that deadline
   * @param last the last Instruction that the previous daemon saved, if any
   */
  public record TakeOver(
      Session session,
      Revision obeyed,
      boolean paused,
      List<Token> dead,
      Optional<Token> armed,
      boolean fired,
      Optional<Instruction> last) {
    /** Creates a takeover from a guard that is not armed. */
    public TakeOver(Session session, Revision obeyed, boolean paused, List<Token> dead) {
      this(session, obeyed, paused, dead, Optional.empty(), false, Optional.empty());
    }

    /**
     * Returns the dead tokens. If the guard has killed the server at the deadline, its token is
     * dead even if no daemon noticed that (V7).
     */
    List<Token> ended() {
      return Stream.concat(dead.stream(), armed.filter(token -> fired).stream()).toList();
    }

    /**
     * Returns the saved Instruction if the guard confirms that this session obeyed it last (L5,
     * H1), and the node is not paused. The previous daemon would have kept following that
     * Instruction without hearing from the leader. The new daemon does not wait for the leader
     * either, because the lease is running out while the daemon starts.
     */
    Optional<Instruction> order() {
      return last.filter(
          kept -> kept.receiver().equals(session) && kept.revision().equals(obeyed) && !paused);
    }
  }

  /** Returns an agent's state when its daemon starts. */
  public static AgentState initial(AgentSetup file, TakeOver from, MonotonicTime now) {
    AgentSetup setup = from.order().map(file::by).orElse(file);
    return new AgentState(
        setup,
        from.session(),
        from.obeyed(),
        from.paused(),
        from.order(),
        new AgentState.Contact(Optional.empty(), Term.ZERO, now),
        Lease.none(from.ended())
            .with(from.armed().isPresent() ? Delegation.INHERITED : Delegation.NONE),
        from.order().isPresent() ? Facts.NONE.awaitingWritable(now) : Facts.NONE,
        from.armed().isPresent() ? AgentState.Work.IDLE.maybePromoting() : AgentState.Work.IDLE,
        Optional.empty(),
        new AgentState.Reporting(0, MonotonicTime.ZERO, true),
        Duration.ZERO,
        from.armed().isPresent() ? AgentState.VipSeat.UNKNOWN : AgentState.VipSeat.AWAY,
        Optional.empty(),
        Optional.empty());
  }

  /** Processes one input. Every input has a defined result in every state. */
  public static AgentStep decide(
      AgentState state, AgentInput input, MonotonicTime now, Instant wall) {
    AgentTurn turn = new AgentTurn(state, now);
    LeaseHolder.checkClocks(turn, wall);
    switch (input) {
      case AgentInput.Received received -> received(turn, received.from(), received.message());
      case AgentInput.Wake wake -> {}
      case AgentInput.ReportWanted wanted -> turn.reportSoon();
      case AgentInput.Observed observed -> Outcomes.observed(turn, observed);
      case AgentInput.Opened _ -> Outcomes.openedDuringJob(turn);
      case AgentInput.JobEnded ended -> Outcomes.ended(turn, ended);
      case AgentInput.Armed armed -> LeaseHolder.armed(turn, armed);
      case AgentInput.Renewing answer -> DelegationRules.answered(turn, answer);
      case AgentInput.Fenced fenced -> LeaseHolder.fenced(turn, fenced);
      case AgentInput.GuardFired fired -> LeaseHolder.guardFired(turn);
    }
    LeaseHolder.act(turn);
    if (!DelegationRules.awaitsGuard(turn)) {
      Planner.act(turn);
      Reporter.act(turn);
    }
    return turn.done();
  }

  /**
   * Returns when the agent next needs an {@link AgentInput.Wake}, if no other input comes first.
   */
  public static MonotonicTime nextWake(AgentState state) {
    MonotonicTime next = state.reporting().sentAt().plus(state.setup().lease().renewInterval());
    Lease lease = state.lease();
    boolean releasing =
        state.order().filter(order -> order.desired() instanceof Desired.Yield).isPresent();
    if (releasing && lease.nextRound().isAtLeast(state.reporting().sentAt())) {
      next = MonotonicTime.min(next, lease.nextRound());
    }
    if (lease.token().isPresent()) {
      next = MonotonicTime.min(next, lease.nextRound());
      if (!lease.validUntil().equals(MonotonicTime.ZERO)) {
        next = MonotonicTime.min(next, lease.validUntil());
      }
    }
    if (state.work().failures() > 0 && state.mayStartNext()) {
      next = MonotonicTime.min(next, state.work().notBefore());
    }
    return next;
  }

  /**
   * Returns whether this node is a primary that does not admit clients yet, and on which no job is
   * running. Such a primary admits clients once a probe of PostgreSQL shows that its synchronous
   * standbys have caught up (R6), so the clients are waiting for that probe.
   */
  public static boolean awaitsStandbys(AgentState state) {
    return state.work().running().isEmpty()
        && state.order().filter(order -> order.desired() instanceof Desired.Serve).isPresent()
        && state
            .facts()
            .observed()
            .filter(seen ->
                seen.postgres().status() == PostgresStatus.PRIMARY && !seen.acceptsClients())
            .isPresent();
  }

  private static void received(AgentTurn turn, NodeId from, Message message) {
    switch (message) {
      case Instruction instruction -> InstructionFilter.received(turn, from, instruction);
      case Message.ReportRequest request -> InstructionFilter.asked(turn, request);
      case Message.TrySettings request -> turn.effect(new AgentEffect.TrySettings(from, request));
      case Message.LeaseAck ack -> LeaseHolder.acked(turn, ack);
      case Message.LeaseRefused refused -> LeaseHolder.refused(turn, from, refused);
      case Message.ReleaseAck ack -> {}
      case Message other ->
          turn.warn("a voter's message came to an agent: " + MessageText.kind(other));
    }
  }
}
