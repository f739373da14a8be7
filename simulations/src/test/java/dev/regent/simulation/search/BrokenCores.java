package dev.regent.simulation.search;

import dev.regent.agent.engine.JobResult;
import dev.regent.agent.holder.AgentInput;
import dev.regent.agent.holder.AgentState;
import dev.regent.agent.holder.AgentStep;
import dev.regent.controller.lease.LeaseSlot;
import dev.regent.controller.ledger.Leadership;
import dev.regent.controller.ledger.Replica;
import dev.regent.controller.voter.VoterInput;
import dev.regent.controller.voter.VoterSetup;
import dev.regent.controller.voter.VoterState;
import dev.regent.controller.voter.VoterStep;
import dev.regent.protocol.Invariants;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Term;
import dev.regent.protocol.message.Message;
import dev.regent.simulation.search.model.DecisionFunctions;
import java.util.List;
import java.util.Optional;

/** Variants of the real core that each break one rule. The search must find every one. */
final class BrokenCores {
  private BrokenCores() {}

  /** L1: promises any term, whatever was promised before. */
  static DecisionFunctions promisingLowerTerms() {
    return new DecisionFunctions() {
      @Override
      public VoterStep vote(VoterState state, VoterInput input, MonotonicTime now) {
        boolean asked = message(input) instanceof Message.Prepare;
        return DecisionFunctions.super.vote(
            asked ? with(state, forgetful(state.replica())) : state, input, now);
      }
    };
  }

  /** L2: accepts an entry from a leader whose term is below the promise. */
  static DecisionFunctions acceptingBelowThePromise() {
    return new DecisionFunctions() {
      @Override
      public VoterStep vote(VoterState state, VoterInput input, MonotonicTime now) {
        boolean asked = message(input) instanceof Message.Accept;
        return DecisionFunctions.super.vote(
            asked ? with(state, forgetful(state.replica())) : state, input, now);
      }
    };
  }

  /** L1: the promise is not durable. */
  static DecisionFunctions forgettingPromisesInACrash() {
    return new DecisionFunctions() {
      @Override
      public VoterState voter(VoterSetup setup, Replica recovered, MonotonicTime now) {
        return DecisionFunctions.super.voter(setup, forgetful(recovered), now);
      }
    };
  }

  /** L3: a leader commits an entry that only its own voter has acknowledged. */
  static DecisionFunctions committingWithoutAMajority() {
    return new DecisionFunctions() {
      @Override
      public VoterStep vote(VoterState state, VoterInput input, MonotonicTime now) {
        boolean acked = message(input) instanceof Message.Accepted;
        return DecisionFunctions.super.vote(
            acked ? with(state, countedTwice(state)) : state, input, now);
      }
    };
  }

  /** M1: half of an even number of voters count as a majority. */
  static DecisionFunctions committingWithHalfOfFour() {
    return new DecisionFunctions() {
      @Override
      public VoterStep vote(VoterState state, VoterInput input, MonotonicTime now) {
        boolean acked = message(input) instanceof Message.Accepted && isHalfAcked(state);
        return DecisionFunctions.super.vote(
            acked ? with(state, countedTwice(state)) : state, input, now);
      }
    };
  }

  private static boolean isHalfAcked(VoterState state) {
    return state.leadership() instanceof Leadership.Leading leading
        && leading
            .pending()
            .filter(pending -> pending.electorate().voters().size() == 4)
            .filter(pending -> pending.acks().size() == 1)
            .isPresent();
  }

  /** V1: a voter grants the lease although another token holds its grant. */
  static DecisionFunctions givingTakenSlots() {
    return new DecisionFunctions() {
      @Override
      public VoterStep vote(VoterState state, VoterInput input, MonotonicTime now) {
        boolean asked = message(input) instanceof Message.LeaseRequest;
        return DecisionFunctions.super.vote(
            asked ? with(state, new LeaseSlot.Empty()) : state, input, now);
      }
    };
  }

  /** V3: a voter grants the lease immediately after a restart. */
  static DecisionFunctions skippingTheBootWait() {
    return new DecisionFunctions() {
      @Override
      public VoterState voter(VoterSetup setup, Replica recovered, MonotonicTime now) {
        return with(DecisionFunctions.super.voter(setup, recovered, now), new LeaseSlot.Empty());
      }
    };
  }

  /** V3: a learner that becomes a voter grants the lease immediately (trace 20). */
  static DecisionFunctions admittingWithAnEmptySlot() {
    return new DecisionFunctions() {
      @Override
      public VoterStep vote(VoterState state, VoterInput input, MonotonicTime now) {
        VoterStep step = DecisionFunctions.super.vote(state, input, now);
        boolean admitted = !state.replica().admitted() && step.next().replica().admitted();
        return admitted
            ? new VoterStep(
                with(step.next(), new LeaseSlot.Empty()),
                step.persist(),
                step.early(),
                step.effects())
            : step;
      }
    };
  }

  /** V5: an acknowledgment of any round counts for the current round. */
  static DecisionFunctions countingAcksOfAnyRound() {
    return new DecisionFunctions() {
      @Override
      public AgentStep act(AgentState state, AgentInput input, MonotonicTime now) {
        return DecisionFunctions.super.act(state, ofThisRound(state, input), now);
      }
    };
  }

  /**
   * Breaks no rule, but reports a promotion as a violation. This shows whether a search gets that
   * far.
   */
  static DecisionFunctions objectingToThePromotionOf(NodeId node) {
    return new DecisionFunctions() {
      @Override
      public AgentStep act(AgentState state, AgentInput input, MonotonicTime now) {
        boolean promoted =
            input instanceof AgentInput.JobEnded(_, JobResult result)
                && result instanceof JobResult.Promoted;
        Invariants.require(!promoted || !state.setup().self().equals(node), node + " promotes");
        return DecisionFunctions.super.act(state, input, now);
      }
    };
  }

  private static AgentInput ofThisRound(AgentState state, AgentInput input) {
    return input instanceof AgentInput.Received(var from, Message.LeaseAck ack)
        ? new AgentInput.Received(
            from,
            new Message.LeaseAck(
                ack.token(),
                ack.session(),
                state.lease().round(),
                ack.voter(),
                ack.votersSince(),
                Optional.empty(),
                Optional.empty()))
        : input;
  }

  private static Optional<Message> received(VoterInput input) {
    return input instanceof VoterInput.Received(var envelope)
        ? Optional.of(envelope.message())
        : Optional.empty();
  }

  private static Message message(VoterInput input) {
    return received(input).orElse(new Message.HandOver(Term.ZERO));
  }

  private static Replica forgetful(Replica replica) {
    return new Replica(
        replica.self(),
        replica.incarnation(),
        Term.ZERO,
        Optional.empty(),
        replica.accepted(),
        replica.confirmed(),
        replica.admitted());
  }

  private static Leadership countedTwice(VoterState state) {
    if (!(state.leadership() instanceof Leadership.Leading leading)) {
      return state.leadership();
    }
    return new Leadership.Leading(
        leading.term(),
        leading.committed(),
        leading.active(),
        leading
            .pending()
            .map(pending ->
                new Leadership.Pending(
                    pending.entry(),
                    pending.electorate(),
                    pending.electorate().voters(),
                    pending.since())),
        leading.lastBeat(),
        leading.contacts());
  }

  private static VoterState with(VoterState state, Replica replica) {
    return copy(state, replica, state.leadership(), state.slot());
  }

  private static VoterState with(VoterState state, Leadership leadership) {
    return copy(state, state.replica(), leadership, state.slot());
  }

  private static VoterState with(VoterState state, LeaseSlot slot) {
    return copy(state, state.replica(), state.leadership(), slot);
  }

  private static VoterState copy(
      VoterState state, Replica replica, Leadership leadership, LeaseSlot slot) {
    return new VoterState(
        state.setup(),
        replica,
        state.highestTerm(),
        leadership,
        slot,
        state.watch(),
        state.observations(),
        List.copyOf(state.asks()),
        state.formation(),
        state.leaderMemory(),
        state.proposer());
  }
}
