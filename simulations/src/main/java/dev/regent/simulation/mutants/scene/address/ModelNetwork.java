package dev.regent.simulation.mutants.scene.address;

import dev.regent.agent.service.pooler.address.core.AddressChoice;
import dev.regent.agent.service.pooler.address.core.AddressView;
import dev.regent.config.settings.timing.Profile;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.pooler.AddressReport;
import dev.regent.simulation.mutants.scene.SceneKit;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A model of three data nodes and of a client that can reach them all. The nodes run the real
 * {@link AddressChoice}, which decides whether a node holds the pooler's address.
 */
final class ModelNetwork {
  private static final Duration STEP = Duration.ofMillis(50);
  private static final AddressView.Timings TIMINGS =
      new AddressView.Timings(
          Profile.DEFAULT.lease().renewInterval(), Profile.DEFAULT.election().electionTimeout());

  final ModelNode a = new ModelNode(SceneKit.A);
  final ModelNode b = new ModelNode(SceneKit.B);
  final ModelNode c = new ModelNode(SceneKit.C);
  final List<ModelNode> nodes = List.of(a, b, c);
  private final Set<Set<ModelNode>> cuts = new HashSet<>();

  Optional<NodeId> primary = Optional.of(SceneKit.A);
  boolean paused;
  boolean arpCrossesCuts = true;
  boolean isUsedByStranger;
  MonotonicTime now = MonotonicTime.ZERO;

  /** The node that has announced the address last. */
  Optional<ModelNode> clientsReach = Optional.empty();

  /** How often the clients were sent to another node. */
  int moves;

  /** Returns a network at rest, in which node {@code a} is the primary and holds the address. */
  static ModelNetwork settled() {
    ModelNetwork network = new ModelNetwork();
    network.run(5).requireHolder(network.a, "the primary is the first holder");
    network.moves = 0;
    return network;
  }

  void cut(ModelNode one, ModelNode other) {
    cuts.add(Set.of(one, other));
  }

  void isolate(ModelNode node) {
    others(node).forEach(other -> cut(node, other));
  }

  void heal() {
    cuts.clear();
  }

  List<ModelNode> holders() {
    return nodes.stream().filter(node -> node.hasAddress(now)).toList();
  }

  void requireHolder(ModelNode node, String what) {
    SceneKit.require(
        holders().equals(List.of(node)) && clientsReach.equals(Optional.of(node)), what);
  }

  void requireMoves(int count, String what) {
    SceneKit.require(moves == count, what + ", but the clients were moved " + moves + " times");
  }

  ModelNetwork run(double seconds) {
    for (long step = Math.round(seconds * 1000 / STEP.toMillis()); step > 0; step--) {
      now = now.plus(STEP);
      List<ModelNode> running =
          nodes.stream().filter(node -> node.machineRuns && node.daemonRuns).toList();
      running.stream().filter(node -> node.reportsAddress).forEach(this::decide);
      running.forEach(this::report);
    }
    return this;
  }

  private void decide(ModelNode node) {
    AddressView view = view(node);
    if (node.choice.holds() && !node.hasAddress(now)) {
      node.choice = node.choice.released();
    }
    node.choice = node.choice.observe(view);
    switch (node.choice.action(view)) {
      case NONE -> {}
      case TAKE_IF_FREE -> {
        if (!isUsedByStranger && others(node).stream().noneMatch(one -> answersArp(one, node))) {
          take(node, view);
        }
      }
      case TAKE -> take(node, view);
      case RENEW -> node.expiry = now.plus(AddressChoice.LIFETIME);
      case ANNOUNCE -> announce(node);
      case HAND_OVER, RELEASE -> {
        node.expiry = now;
        node.choice = node.choice.released();
      }
    }
  }

  private void take(ModelNode node, AddressView view) {
    node.choice = node.choice.taken(view);
    announce(node);
  }

  private void announce(ModelNode node) {
    node.expiry = now.plus(AddressChoice.LIFETIME);
    moves += clientsReach.equals(Optional.of(node)) ? 0 : 1;
    clientsReach = Optional.of(node);
  }

  private void report(ModelNode node) {
    Optional<AddressReport> report =
        Optional.of(node.choice.report("192.0.2.101/24", view(node)))
            .filter(_ -> node.reportsAddress);
    if (!report.equals(node.sent.report())
        || now.isAtLeast(node.sent.at().plus(TIMINGS.reportInterval()))) {
      node.sent = new ModelNode.Told(report, primary, now);
      others(node).stream()
          .filter(other -> other.daemonRuns && reaches(node, other))
          .forEach(other -> other.heard.put(node.id, node.sent));
    }
  }

  private AddressView view(ModelNode node) {
    return new AddressView(
        node.id,
        node.verdict,
        node.canHold,
        node.majority,
        paused,
        primary,
        others(node).stream().map(other -> peer(node, other)).toList(),
        TIMINGS,
        now);
  }

  private AddressView.Peer peer(ModelNode node, ModelNode other) {
    Optional<ModelNode.Told> told = Optional.ofNullable(node.heard.get(other.id));
    return new AddressView.Peer(
        other.id,
        told.map(last -> now.since(last.at())).orElse(Duration.ofDays(1)),
        told.flatMap(ModelNode.Told::report),
        told.flatMap(ModelNode.Told::target),
        reaches(node, other));
  }

  private boolean answersArp(ModelNode holder, ModelNode asking) {
    return holder.hasAddress(now) && (arpCrossesCuts || reaches(asking, holder));
  }

  private boolean reaches(ModelNode from, ModelNode to) {
    return to.machineRuns && !cuts.contains(Set.of(from, to));
  }

  private List<ModelNode> others(ModelNode node) {
    return nodes.stream().filter(other -> !other.id.equals(node.id)).toList();
  }
}
