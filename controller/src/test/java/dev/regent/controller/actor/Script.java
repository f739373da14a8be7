package dev.regent.controller.actor;

import dev.regent.controller.actor.voter.VoterLogic;
import dev.regent.controller.ledger.Replica;
import dev.regent.controller.voter.Effect;
import dev.regent.controller.voter.VoterInput;
import dev.regent.controller.voter.VoterRules;
import dev.regent.controller.voter.VoterSetup;
import dev.regent.controller.voter.VoterState;
import dev.regent.controller.voter.VoterStep;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.journal.JournalEvent;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/** A core whose answers a test supplies. It records its inputs and counts its starts. */
public final class Script implements VoterLogic {
  public final List<VoterInput> inputs = new CopyOnWriteArrayList<>();
  public final AtomicInteger lives = new AtomicInteger();
  private final Function<VoterInput, Answer> answers;

  public Script(Function<VoterInput, Answer> answers) {
    this.answers = answers;
  }

  /** The events to store, and the effects to run before and after the write. */
  public record Answer(List<JournalEvent> persist, List<Effect> early, List<Effect> effects) {
    public static final Answer NOTHING = new Answer(List.of(), List.of(), List.of());
  }

  @Override
  public VoterState initial(VoterSetup setup, Replica recovered, MonotonicTime now) {
    lives.incrementAndGet();
    return VoterRules.initial(setup, recovered, now);
  }

  @Override
  public VoterStep decide(VoterState state, VoterInput input, MonotonicTime now, Instant wall) {
    inputs.add(input);
    Answer answer = answers.apply(input);
    Replica replica = state.replica();
    for (JournalEvent event : answer.persist) {
      replica = replica.apply(event);
    }
    VoterState next =
        answer.persist.isEmpty() ? state : VoterRules.initial(state.setup(), replica, now);
    return new VoterStep(next, answer.persist, answer.early, answer.effects);
  }

  @Override
  public MonotonicTime nextWake(VoterState state) {
    return new MonotonicTime(System.nanoTime()).plus(Duration.ofHours(1));
  }
}
