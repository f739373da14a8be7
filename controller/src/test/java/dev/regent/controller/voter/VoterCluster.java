package dev.regent.controller.voter;

import dev.regent.controller.ledger.Leadership;
import dev.regent.controller.ledger.Replica;
import dev.regent.controller.role.Given;
import dev.regent.protocol.Incarnation;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.message.Envelope;
import dev.regent.protocol.message.Message;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.wal.AcknowledgedWal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Voters a, b and w with a network that delivers at once, unless a test cuts it. */
final class VoterCluster {
  static final List<NodeId> ORDER = List.of(Given.W, Given.A, Given.B);
  private static final int STORM = 10_000;

  /** A duration, a record or an exception as Java prints it. */
  private static final Pattern JAVA = Pattern.compile("\\bPT\\d|\\b[A-Z]\\w+\\[|Exception\\b");

  final SortedMap<NodeId, VoterState> voters = new TreeMap<>();
  final List<VoterStep> steps = new ArrayList<>();
  final List<Message> toAgents = new ArrayList<>();
  final List<Envelope> traffic = new ArrayList<>();
  Instant wall = Given.WALL;
  MonotonicTime now = Given.NOW;
  private final Deque<Envelope> wire = new ArrayDeque<>();
  private Predicate<Envelope> cut = envelope -> false;

  /** Returns three voters with empty journals. */
  static VoterCluster blank() {
    VoterCluster cluster = new VoterCluster();
    for (NodeId node : ORDER) {
      cluster.start(node, Replica.blank(node), Given.voter(node).incarnation());
    }
    return cluster;
  }

  /** Returns a formed cluster whose leader is w. */
  static VoterCluster formed() {
    VoterCluster cluster = blank();
    cluster.run(Duration.ofSeconds(20));
    return cluster;
  }

  static VoterSetup setup(NodeId self) {
    return new VoterSetup(
        self,
        Given.settings(ProtectionMode.AVAILABILITY, Given.A, Given.B),
        Given.LEASE,
        Given.ELECTION,
        ORDER,
        "hash",
        "machine of " + self,
        ORDER.stream().map(Given::member).toList(),
        Optional.empty());
  }

  void start(NodeId node, Replica journal, Incarnation fresh) {
    voters.put(node, VoterRules.initial(setup(node), journal, now));
    give(node, new VoterInput.Recovered(fresh, Optional.empty(), AcknowledgedWal.NONE));
  }

  /** The daemon restarts; what is not in its journal is gone. */
  void restart(NodeId node) {
    start(node, of(node).replica(), new Incarnation(1));
  }

  /** Changes a voter directly, for a state that no single input would produce. */
  void change(NodeId node, Consumer<Turn> how) {
    Turn turn = new Turn(of(node), now, Given.WALL);
    how.accept(turn);
    voters.put(node, turn.state());
  }

  VoterStep give(NodeId node, VoterInput input) {
    if (steps.size() > STORM) {
      throw new AssertionError("no rest after " + STORM + " steps; next: " + input + " at " + node);
    }
    VoterStep step = VoterRules.decide(of(node), input, now, wall);
    voters.put(node, step.next());
    steps.add(step);
    send(node, step.early());
    send(node, step.effects());
    return step;
  }

  private void send(NodeId from, List<Effect> effects) {
    for (Effect effect : effects) {
      if (effect instanceof Effect.Note note && JAVA.matcher(note.text()).find()) {
        throw new AssertionError("The log shows Java: " + note.text());
      }
      if (effect instanceof Effect.Send send) {
        if (send.message().isForAgent()) {
          toAgents.add(send.message());
        } else {
          wire.add(envelope(from, send.to(), send.message()));
        }
      }
    }
  }

  Envelope envelope(NodeId from, NodeId to, Message message) {
    return new Envelope(
        setup(from).database().name(),
        of(from).replica().state().map(DatabaseState::formation),
        from,
        to,
        message);
  }

  VoterStep tell(NodeId from, NodeId to, Message message) {
    return give(to, new VoterInput.Received(envelope(from, to, message)));
  }

  void reports(NodeReport report) {
    for (NodeId node : ORDER) {
      give(node, new VoterInput.Received(envelope(node, node, new Message.Report(report))));
    }
  }

  void cut(Predicate<Envelope> lost) {
    cut = lost;
  }

  void isolate(NodeId node) {
    cut = envelope -> envelope.from().equals(node) != envelope.to().equals(node);
  }

  void deliver() {
    while (!wire.isEmpty()) {
      Envelope next = wire.poll();
      traffic.add(next);
      if (!cut.test(next)) {
        give(next.to(), new VoterInput.Received(next));
      }
    }
  }

  void run(Duration time) {
    MonotonicTime end = now.plus(time);
    deliver();
    while (now.isBefore(end)) {
      MonotonicTime next = end;
      for (VoterState voter : voters.values()) {
        next = MonotonicTime.min(next, VoterRules.nextWake(voter));
      }
      MonotonicTime soonest = now.plus(Duration.ofMillis(1));
      now = next.isBefore(soonest) ? soonest : next;
      for (NodeId node : List.copyOf(voters.keySet())) {
        if (now.isAtLeast(VoterRules.nextWake(of(node)))) {
          give(node, new VoterInput.Wake());
        }
      }
      deliver();
    }
  }

  VoterState of(NodeId node) {
    return Objects.requireNonNull(voters.get(node));
  }

  List<NodeId> leaders() {
    return voters.values().stream()
        .filter(VoterState::isLeading)
        .map(voter -> voter.setup().self())
        .toList();
  }

  Leadership.Leading leading(NodeId node) {
    return (Leadership.Leading) of(node).leadership();
  }

  static List<Message> sent(VoterStep step) {
    return step.effects().stream()
        .filter(Effect.Send.class::isInstance)
        .map(effect -> ((Effect.Send) effect).message())
        .toList();
  }
}
