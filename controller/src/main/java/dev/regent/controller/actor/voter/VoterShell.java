package dev.regent.controller.actor.voter;

import dev.regent.controller.ledger.Replica;
import dev.regent.controller.voter.Effect;
import dev.regent.controller.voter.VoterInput;
import dev.regent.controller.voter.VoterState;
import dev.regent.controller.voter.VoterStep;
import dev.regent.protocol.Incarnation;
import dev.regent.protocol.Invariants;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.journal.JournalEvent;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * Holds a voter's volatile state between two restarts, and a queue of internally generated inputs,
 * which are processed before any other.
 *
 * <p>A shell is created when the journal has been read, and is discarded when the actor stops or a
 * write fails. The voter then forgets everything that is not in its journal, including its lease
 * grant, which is why a restarted voter waits before it grants a lease again (V3).
 */
final class VoterShell {
  private final DatabaseSetup setup;
  private final Deque<VoterInput> due = new ArrayDeque<>();
  private VoterState state;

  VoterShell(DatabaseSetup setup, Replica recovered) {
    this.setup = setup;
    this.state = setup.logic().initial(setup.voter(), recovered, setup.clock().get());
    due.add(
        new VoterInput.Recovered(
            new Incarnation(setup.random().nextLong()),
            setup.secondPlace().read(),
            setup.acknowledged().read()));
  }

  VoterState state() {
    return state;
  }

  MonotonicTime nextWake() {
    return setup.logic().nextWake(state);
  }

  /** Queues an input that is processed before any that arrives from outside. */
  void isDue(VoterInput input) {
    due.add(input);
  }

  /** Processes all queued inputs and then {@code input}, as a single step. */
  VoterStep decide(Optional<VoterInput> input, MonotonicTime now) {
    List<VoterInput> inputs = new ArrayList<>(due);
    due.clear();
    input.ifPresent(inputs::add);
    return setup.keeper().decide(state, now, current -> decideAll(current, inputs, now));
  }

  private VoterStep decideAll(VoterState current, List<VoterInput> inputs, MonotonicTime now) {
    VoterStep all = new VoterStep(current, List.of(), List.of(), List.of());
    for (VoterInput one : inputs) {
      all = join(all, setup.logic().decide(all.next(), one, now, setup.wall().instant()));
    }
    return all;
  }

  /**
   * Combines two steps into one. A step's {@linkplain VoterStep#early early effects} are normally
   * performed before its events are written to the journal. If the first step has events to write,
   * the second step's early effects are delayed until after that write.
   */
  private static VoterStep join(VoterStep first, VoterStep second) {
    boolean waits = !first.persist().isEmpty();
    List<JournalEvent> persist = concat(first.persist(), second.persist());
    List<Effect> early = waits ? first.early() : concat(first.early(), second.early());
    List<Effect> late = waits ? concat(first.effects(), second.early()) : first.effects();
    return new VoterStep(second.next(), persist, early, concat(late, second.effects()));
  }

  private static <T> List<T> concat(List<T> first, List<T> second) {
    if (first.isEmpty() || second.isEmpty()) {
      return first.isEmpty() ? second : first;
    }
    List<T> all = new ArrayList<>(first);
    all.addAll(second);
    return all;
  }

  /**
   * Returns the step's events in the form in which the journal stores them. That form leaves out
   * large PostgreSQL settings that the journal already has (M18).
   */
  List<JournalEvent> toStore(VoterStep step) {
    List<JournalEvent> stored = new ArrayList<>();
    Replica replica = state.replica();
    for (JournalEvent event : step.persist()) {
      stored.add(replica.abridged(event));
      replica = replica.apply(event);
    }
    return stored;
  }

  /** Moves to the next state after a step that had no events to store. */
  void become(VoterState next) {
    state = next;
  }

  /**
   * Moves to the next state after the step's events were written to the journal.
   *
   * @param stored the replica of the ledger that results from the written events
   * @throws Invariants.InvariantViolation if the replica in {@code next} differs from {@code
   *     stored}
   */
  void become(VoterState next, Replica stored) {
    Invariants.require(
        next.replica().equals(stored), "the voter's replica is what its journal says");
    state = next;
  }
}
