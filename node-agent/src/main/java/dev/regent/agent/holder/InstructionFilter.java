package dev.regent.agent.holder;

import dev.regent.agent.engine.Job;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.message.Desired;
import dev.regent.protocol.message.Instruction;
import dev.regent.protocol.message.Message;
import java.util.Optional;

/**
 * Decides which Instructions to obey: those for this session that are not older than the last one
 * obeyed (L5).
 */
final class InstructionFilter {
  private InstructionFilter() {}

  /**
   * Handles an Instruction. The leader may omit large PostgreSQL settings from an Instruction,
   * expecting that this node has them already. If this node does not have them, the Instruction is
   * ignored as if it had been lost, and the leader then sends it in full (M18).
   */
  static void received(AgentTurn turn, NodeId from, Instruction instruction) {
    instruction
        .restored(turn.order().flatMap(Instruction::serverSettings))
        .ifPresent(whole -> instructed(turn, from, whole));
  }

  private static void instructed(AgentTurn turn, NodeId from, Instruction instruction) {
    if (!instruction.receiver().equals(turn.session())
        || turn.obeyed().isAbove(instruction.revision())) {
      return;
    }
    turn.become(new AgentState.Contact(Optional.of(from), instruction.term(), turn.now()));
    boolean known =
        turn.order().filter(order -> order.revision().equals(instruction.revision())).isPresent();
    if (!known) {
      obey(turn, instruction);
    }
  }

  /**
   * Has the guard store the Instruction's revision before anything is done under it, and starts or
   * ends a pause if the Instruction says so (H6).
   */
  private static void obey(AgentTurn turn, Instruction instruction) {
    boolean changes =
        !turn.order().map(Instruction::desired).equals(Optional.of(instruction.desired()))
            || !turn.order().flatMap(Instruction::upgrade).equals(instruction.upgrade());
    turn.effect(new AgentEffect.Obey(instruction));
    Optional<Message.LeaseTerms> terms = LeaseHolder.terms(turn);
    turn.obeying(instruction);
    if (turn.lease().token().isPresent() && !terms.equals(LeaseHolder.terms(turn))) {
      // The acknowledgments so far were for another TTL, so they must not count toward a majority.
      // The renewal starts again with new requests (V8).
      turn.become(turn.lease().restartingRound(turn.now()));
    }
    pauseAsTold(turn, instruction.desired());
    if (changes) {
      turn.note(AgentLog.describe(instruction.desired()) + " revision=" + instruction.revision());
      startOver(turn, instruction.desired());
    } else {
      // A job's failure is reported again at the new revision, because a new leader considers only
      // failures that are reported at its own revision.
      turn.become(turn.facts().withProblemAt(instruction.revision()));
    }
    if (changes) {
      turn.reportProgress();
    } else {
      turn.reportSoon();
    }
  }

  /**
   * Starts or ends the guard's pause (H6). {@link Desired.Resume} does not end the pause here, but
   * only when the guard is armed, because a guard that is neither paused nor armed would kill the
   * running primary. For the same reason, {@link Desired.Observe}, the state before the first
   * primary is granted, does not end a pause: a node on which Regent takes over an already running
   * server begins paused.
   */
  private static void pauseAsTold(AgentTurn turn, Desired desired) {
    if (desired instanceof Desired.Resume || desired instanceof Desired.Observe) {
      return;
    }
    boolean pause = desired instanceof Desired.Pause;
    if (pause != turn.paused()) {
      turn.pausing(pause);
      turn.effect(new AgentEffect.Pause(pause));
    }
  }

  /**
   * Resets the state for a new desired state. Earlier failures no longer apply, and the promise to
   * follow no older primary (S2) may end.
   */
  private static void startOver(AgentTurn turn, Desired desired) {
    turn.become(turn.work().afresh(turn.now()));
    turn.become(turn.facts().withProblem(Optional.empty()));
    switch (desired) {
      case Desired.Lead lead -> turn.become(turn.facts().withoutCut().awaitingWritable(turn.now()));
      case Desired.Follow follow -> turn.become(turn.facts().withoutCut());
      case Desired.HandOff handOff -> turn.become(turn.facts().awaitingWritable(turn.now()));
      case Desired.Serve serve -> turn.become(turn.facts().awaitingWritable(turn.now()));
      case Desired.Observe observe -> {}
      case Desired.Bootstrap bootstrap -> {}
      case Desired.Yield yield -> {}
      case Desired.Stand stand -> {}
      case Desired.Pause pause -> {}
      case Desired.Resume resume -> {}
      case Desired.Retire retire -> {}
      case Desired.Rest rest -> {}
    }
  }

  /**
   * Handles the leader's request for this node's WAL position. The request is ignored unless it
   * names this session and the revision that the session obeys (S2). If a standby gets the request
   * while it follows a primary, it is the target of a switchover. It then probes its server at
   * once, so that the leader soon learns whether it has the stopped primary's last WAL (R3).
   */
  static void asked(AgentTurn turn, Message.ReportRequest request) {
    boolean ours =
        request.receiver().equals(turn.session()) && request.revision().equals(turn.obeyed());
    if (ours && turn.desired().filter(InstructionFilter::standsBetween).isPresent()) {
      askedBetween(turn, request);
    } else if (ours && turn.desired().filter(Desired.Follow.class::isInstance).isPresent()) {
      turn.effect(new AgentEffect.Look());
    }
  }

  private static void askedBetween(AgentTurn turn, Message.ReportRequest request) {
    boolean answered =
        turn.facts()
            .cut()
            .filter(cut ->
                cut.request() == request.request() && cut.revision().equals(request.revision()))
            .isPresent();
    if (answered) {
      turn.reportSoon();
    } else if (!isWaiting(turn, request)) {
      turn.asked(Optional.of(new AgentState.Asked(request, turn.now())));
      // Probe now, unless the server is being started. It could not answer yet, and a probe follows
      // the end of every job anyway.
      if (!turn.isRunning(Job.Start.class)) {
        turn.effect(new AgentEffect.Look());
      }
    }
  }

  /** Returns whether this request repeats a pending one, which keeps its first time of arrival. */
  private static boolean isWaiting(AgentTurn turn, Message.ReportRequest request) {
    return turn.request().filter(asked -> asked.request().equals(request)).isPresent();
  }

  private static boolean standsBetween(Desired desired) {
    return desired instanceof Desired.Stand || desired instanceof Desired.Yield;
  }
}
