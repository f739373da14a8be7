package dev.regent.simulation.lab.trial;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.faults.HostOperation;
import dev.regent.simulation.harness.faults.LabStep;
import dev.regent.simulation.harness.hosts.ClusterShape;
import dev.regent.simulation.harness.hosts.Direction;
import dev.regent.simulation.harness.hosts.Traffic;
import dev.regent.simulation.world.base.SplitMix;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Chooses random faults. A seed always yields the same faults, whatever the cluster does. */
final class Nemesis {
  private static final int PAIR_PERCENT = 35;
  private static final int SECOND_PERCENT = 40;
  private static final List<HostOperation> ON_ANY =
      List.of(
          HostOperation.POWER_OFF,
          HostOperation.FREEZE,
          HostOperation.PULL_CABLE,
          HostOperation.KILL_DAEMON,
          HostOperation.FREEZE_DAEMON);
  private static final List<HostOperation> ON_DATA =
      List.of(
          HostOperation.POWER_OFF,
          HostOperation.KILL_GUARD,
          HostOperation.KILL_POSTMASTER,
          HostOperation.STOP_POSTGRES,
          HostOperation.HANG_POSTGRES,
          HostOperation.HANG_POSTMASTER,
          HostOperation.KILL_BACKEND,
          HostOperation.KILL_RECEIVER);

  private final SplitMix chance;
  private final List<String> nodes;
  private final List<String> dataNodes;

  Nemesis(long seed, ClusterShape shape) {
    this.chance = new SplitMix(seed);
    this.nodes = shape.names();
    this.dataNodes = shape.dataNodes().stream().map(NodeId::name).toList();
  }

  /** An action that is performed after a delay. */
  record Act(Duration after, LabStep action) {}

  /**
   * An episode of one or two faults.
   *
   * @param lasting the time until everything is repaired
   * @param rest the pause before the next episode, or empty to wait for redundancy
   */
  record Episode(List<Act> acts, Duration lasting, Optional<Duration> rest) {
    Episode {
      acts = List.copyOf(acts);
    }
  }

  Episode next() {
    List<Act> acts = new ArrayList<>();
    acts.add(new Act(Duration.ZERO, action()));
    if (chance.percent(SECOND_PERCENT)) {
      acts.add(new Act(millis(0, 6_000), action()));
    }
    return new Episode(
        acts,
        millis(500, 15_000),
        chance.percent(50) ? Optional.of(millis(0, 8_000)) : Optional.empty());
  }

  private Duration millis(long low, long high) {
    return Duration.ofMillis(chance.between(low, high));
  }

  private LabStep action() {
    return switch ((int) chance.between(0, 5)) {
      case 0 -> new LabStep.Cut(around(chance.oneOf(nodes)), Traffic.ALL);
      case 1 -> new LabStep.Cut(way(), chance.oneOf(List.of(Traffic.values())));
      case 2 -> new LabStep.Lose(around(chance.oneOf(nodes)), (int) chance.between(5, 60));
      case 3 -> hurt(nodes, ON_ANY);
      case 4 -> hurt(dataNodes, ON_DATA);
      default -> new LabStep.Ask(Optional.empty(), "switchover", Map.of());
    };
  }

  private LabStep hurt(List<String> some, List<HostOperation> operations) {
    return new LabStep.Hurt(new NodeId(chance.oneOf(some)), chance.oneOf(operations));
  }

  private List<Direction> way() {
    String from = chance.oneOf(nodes);
    String to = chance.oneOf(nodes.stream().filter(node -> !node.equals(from)).toList());
    return chance.percent(PAIR_PERCENT)
        ? Direction.both(from, to)
        : List.of(new Direction(from, to));
  }

  private List<Direction> around(String node) {
    return nodes.stream()
        .filter(other -> !other.equals(node))
        .flatMap(other -> Direction.both(node, other).stream())
        .toList();
  }
}
