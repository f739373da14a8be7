package dev.regent.simulation.search.model;

import dev.regent.config.settings.timing.LeaseTimings;
import dev.regent.controller.ledger.Replica;
import dev.regent.controller.voter.Effect;
import dev.regent.controller.voter.VoterInput;
import dev.regent.controller.voter.VoterState;
import dev.regent.controller.voter.VoterStep;
import dev.regent.protocol.Incarnation;
import dev.regent.protocol.Invariants;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.message.Message;
import dev.regent.protocol.wal.AcknowledgedWal;
import dev.regent.simulation.search.state.IntRow;
import dev.regent.simulation.search.state.Interner;
import dev.regent.simulation.search.state.SortedInts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Computes and caches the steps of real voters. A step depends only on the voter's state, the input
 * and the time, so it is the same wherever it occurs in the search. Each state of a voter, each
 * input and each message is represented by a number.
 */
public final class VoterSteps {
  /**
   * A voter's environment in a search.
   *
   * @param travels which of the voter's messages are delivered
   * @param forgetting what is dropped from the voter's state between steps
   */
  public record Shell(
      DecisionFunctions core,
      LeaseTimings lease,
      Predicate<Message> travels,
      Forgetting forgetting) {}

  /**
   * Drops the parts of a voter's state that cannot affect a later step of the search, so that
   * states which differ only in those parts become equal.
   */
  public interface Forgetting extends UnaryOperator<VoterState> {}

  /**
   * The result of one input.
   *
   * @param next the number of the voter's state after the step
   * @param posted the numbers of the messages that the voter sent
   * @param torn the possible results if the daemon crashes while it writes its journal
   */
  public record Step(int next, IntRow posted, List<Torn> torn, Optional<String> broken) {
    public int[] sent() {
      return posted.all();
    }
  }

  /**
   * A step that a crash has interrupted. Only some of its journal events are durable, and only the
   * messages that precede the write were sent.
   */
  public record Torn(Replica left, IntRow posted) {
    public int[] sent() {
      return posted.all();
    }
  }

  private record Act(VoterInput input, MonotonicTime now) {}

  private final Shell shell;
  private final Interner<VoterState> states = new Interner<>();
  private final Interner<SentMessage> posts;
  private final Interner<Act> acts = new Interner<>();
  private final Map<Long, Step> known = new HashMap<>();
  private final Interner<MonotonicTime> times = new Interner<>();
  private final Map<Long, Step> restarts = new HashMap<>();

  public VoterSteps(Shell shell, Interner<SentMessage> posts) {
    this.shell = shell;
    this.posts = posts;
  }

  public VoterState state(int voter) {
    return states.value(voter);
  }

  /**
   * Returns the number of the state of a voter that has been up for a long time. Unlike a voter
   * that has just started, it does not have to wait for one TTL before it grants a lease (V3).
   */
  public int settled(Replica replica, MonotonicTime now) {
    NodeId node = replica.self();
    MonotonicTime before = now.minus(shell.lease().ttl().multipliedBy(10));
    VoterState old = shell.core().voter(Participants.voter(node, shell.lease()), replica, before);
    VoterState free =
        shell.core().vote(old, new VoterInput.Wake(), before.plus(shell.lease().ttl())).next();
    return states.of(shell.forgetting().apply(free));
  }

  /** Returns the number that identifies an input at a given time for {@link #step}. */
  public int act(VoterInput input, MonotonicTime now) {
    return acts.of(new Act(input, now));
  }

  public Step step(int voter, int act) {
    long key = (long) voter << Integer.SIZE | act;
    Step step = known.get(key);
    if (step == null) {
      step = decide(voter, acts.value(act));
      known.put(key, step);
    }
    return step;
  }

  private Step decide(int voter, Act act) {
    VoterState before = state(voter);
    try {
      VoterStep step = shell.core().vote(before, act.input(), act.now());
      List<Effect> all = new ArrayList<>(step.early());
      all.addAll(step.effects());
      int[] sent = sent(before.setup().self(), all);
      int next = states.of(shell.forgetting().apply(step.next()));
      return new Step(next, new IntRow(sent), torn(before.replica(), step), Optional.empty());
    } catch (Invariants.InvariantViolation found) {
      return new Step(
          voter, new IntRow(), List.of(), Optional.of(String.valueOf(found.getMessage())));
    }
  }

  /** Restarts a voter from its journal. */
  public Step restart(int voter, MonotonicTime now) {
    long key = (long) voter << Integer.SIZE | times.of(now);
    Step step = restarts.get(key);
    if (step == null) {
      step = restart(state(voter).replica(), now);
      restarts.put(key, step);
    }
    return step;
  }

  /** Restarts a voter from what is left of its journal. The step includes its first messages. */
  public Step restart(Replica replica, MonotonicTime now) {
    NodeId node = replica.self();
    VoterState born = shell.core().voter(Participants.voter(node, shell.lease()), replica, now);
    Incarnation fresh = Participants.life(node, 1).incarnation();
    return step(
        states.of(born),
        act(new VoterInput.Recovered(fresh, Optional.empty(), AcknowledgedWal.NONE), now));
  }

  private int[] sent(NodeId self, List<Effect> effects) {
    int[] numbers = new int[0];
    for (Effect effect : effects) {
      if (effect instanceof Effect.Send(NodeId to, Message message)
          && shell.travels().test(message)) {
        numbers = SortedInts.with(numbers, posts.of(new SentMessage(self, to, plain(message))));
      }
    }
    return numbers;
  }

  /** Removes the voters' health from a heartbeat, because it is only displayed. */
  private static Message plain(Message message) {
    return message instanceof Message.Beat beat
        ? new Message.Beat(beat.term(), beat.committed(), beat.sequence(), Optional.empty())
        : message;
  }

  /**
   * Returns the possible results of a crash in the middle of a step. The cases in which nothing or
   * everything took effect are left out, because they equal a crash before or after the step.
   */
  private List<Torn> torn(Replica before, VoterStep step) {
    int[] early = sent(before.self(), step.early());
    List<Torn> torn = new ArrayList<>();
    Replica left = before;
    for (int stored = 0; stored < step.persist().size(); stored++) {
      if (stored > 0 || early.length > 0) {
        torn.add(new Torn(left, new IntRow(early)));
      }
      left = left.apply(step.persist().get(stored));
    }
    return List.copyOf(torn);
  }
}
