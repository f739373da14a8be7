package dev.regent.simulation.actors;

import dev.regent.controller.actor.voter.VoterLogic;
import dev.regent.controller.ledger.Replica;
import dev.regent.controller.voter.Effect;
import dev.regent.controller.voter.VoterInput;
import dev.regent.controller.voter.VoterRules;
import dev.regent.controller.voter.VoterSetup;
import dev.regent.controller.voter.VoterState;
import dev.regent.controller.voter.VoterStep;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.message.Message;
import dev.regent.simulation.world.base.Trace;
import dev.regent.simulation.world.base.WorldProbe;
import java.time.Instant;
import java.util.IdentityHashMap;
import java.util.List;

/**
 * Wraps the real voter logic inside the real actor. It writes inputs and outputs to the
 * simulation's trace, and records which journal events each message must wait for.
 *
 * <p>For each input, the logic returns a step, which lists events to store and messages to send.
 * The messages must not be sent before that step's events are durable. The exception is a leader's
 * proposals to the other voters ({@link VoterStep#early}), which wait only for the events of
 * earlier steps.
 */
final class WatchedCore implements VoterLogic {
  private final NodeId self;
  private final Trace trace;
  private final StoredJournal journal;

  /**
   * For each message, by identity, the number of events that the journal must hold before the
   * message is sent.
   */
  private final IdentityHashMap<Message, Long> waiting = new IdentityHashMap<>();

  /** The number of events in the journal once all decisions so far are stored. */
  private long decided;

  WatchedCore(NodeId self, Trace trace, StoredJournal journal) {
    this.self = self;
    this.trace = trace;
    this.journal = journal;
  }

  @Override
  public VoterState initial(VoterSetup setup, Replica recovered, MonotonicTime now) {
    waiting.clear();
    decided = journal.highest();
    return VoterRules.initial(setup, recovered, now);
  }

  @Override
  public VoterStep decide(VoterState state, VoterInput input, MonotonicTime now, Instant wall) {
    trace.event(self, "voter", input);
    waiting.values().removeIf(events -> events <= journal.highest());
    VoterStep step = VoterRules.decide(state, input, now, wall);
    remember(step.early());
    decided += step.persist().size();
    remember(step.effects());
    return step;
  }

  private void remember(List<Effect> effects) {
    for (Effect effect : effects) {
      switch (effect) {
        case Effect.Send send -> remember(send.message());
        case Effect.Answer answer -> trace.event(self, "answers", answer.result());
        case Effect.Note note -> trace.news(self, "says", note.text());
        case Effect.Reached _ -> {}
      }
    }
  }

  private void remember(Message message) {
    if (decided > journal.highest()) {
      waiting.put(message, decided);
    }
  }

  /** Checks that the events of a message are durable when the actor sends it. */
  void requireDurable(Message message) {
    long events = waiting.getOrDefault(message, 0L);
    if (events > journal.highest()) {
      throw new WorldProbe.Violation(
          "%s sent %s, which waits for event %d, when %d were stored"
              .formatted(self, message, events, journal.highest()));
    }
  }

  @Override
  public MonotonicTime nextWake(VoterState state) {
    return VoterRules.nextWake(state);
  }
}
