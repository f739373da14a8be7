package dev.regent.simulation.bench.cost;

import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.simulation.bench.contender.Contender;
import dev.regent.simulation.bench.run.RolesBeforeFault;
import dev.regent.simulation.harness.hosts.LabHosts;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.os.PeriodicTask;
import dev.regent.simulation.harness.os.ProbeClock;
import dev.regent.simulation.harness.os.StallDetector;
import dev.regent.simulation.harness.postgres.Server;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Measures the resource usage of one running system, first while it is idle, without requests or
 * clients, and then during a failover.
 */
public final class ClusterMeasurement {
  /** The time for a newly started system to warm up. */
  private static final Duration SETTLE = Duration.ofSeconds(30);

  private static final Duration CALM_LIMIT = Duration.ofMinutes(3);

  /** The time that the slowest system needs for a failover. */
  private static final Duration FAILOVER = Duration.ofSeconds(60);

  private final LabHosts stage;
  private final Contender contender;
  private final Duration rest;
  private final List<String> skipped = new ArrayList<>();
  private final List<String> problems = new ArrayList<>();

  private ClusterMeasurement(LabHosts stage, Contender contender, Duration rest) {
    this.stage = stage;
    this.contender = contender;
    this.rest = rest;
  }

  /** One run of a system. */
  public record Subject(String system, int run) {}

  /**
   * Measures a system, and leaves its primary's host down.
   *
   * @param subject the system's name and the run's number
   * @param rest how long to observe the idle system
   * @throws DrillFailed if it could not be measured
   */
  public static ClusterCost of(
      LabHosts stage, Contender contender, Subject subject, Duration rest) {
    ClusterMeasurement measurement = new ClusterMeasurement(stage, contender, rest);
    ClusterCost.Measured measured = measurement.measure(measurement::failover);
    return new ClusterCost(
        subject.system(),
        subject.run(),
        Optional.of(measured),
        measurement.skipped,
        measurement.problems);
  }

  /**
   * Measures only the idle system, and leaves it running.
   *
   * @throws DrillFailed when it could not be measured
   */
  public static ClusterCost.Measured atRest(LabHosts stage, Contender contender, Duration rest) {
    return new ClusterMeasurement(stage, contender, rest).measure(Optional::empty);
  }

  private List<NodeId> hosts() {
    List<NodeId> hosts = new ArrayList<>(stage.dataNodes());
    hosts.add(stage.witness());
    return hosts;
  }

  private ClusterCost.Measured measure(Supplier<Optional<ClusterCost.FailoverCost>> afterRest) {
    hosts().forEach(node -> WireCounters.count(stage, node));
    if (!Await.holds(CALM_LIMIT, () -> contender.missing().isEmpty())) {
      throw new DrillFailed("not ready: " + contender.missing().orElse(""));
    }
    Await.pass(SETTLE);
    StallDetector standstill = new StallDetector();
    try (PeriodicTask _ =
        PeriodicTask.start("standstill", StallDetector.BEAT, Thread::new, standstill)) {
      Rest seen = rest();
      Optional<ClusterCost.FailoverCost> failover = afterRest.get();
      return new ClusterCost.Measured(
          seen.windowMs(), seen.hosts(), seen.syncs(), failover, standstill.longest().toMillis());
    }
  }

  private record Rest(
      long windowMs,
      SortedMap<String, ClusterCost.HostCost> hosts,
      Optional<ClusterCost.Syncs> syncs) {}

  private Rest rest() {
    SortedMap<NodeId, Snapshot> before = snapshots();
    SortedMap<Long, String> processes = controllers(before);
    Optional<SyncTrace> trace = trace(processes);
    try {
      MonotonicTime begin = ProbeClock.now();
      Await.pass(rest);
      SortedMap<NodeId, Snapshot> after = snapshots();
      long windowMs = ProbeClock.now().since(begin).toMillis();
      return new Rest(windowMs, costs(before, after), trace.flatMap(it -> counts(it, processes)));
    } finally {
      trace.ifPresent(SyncTrace::close);
    }
  }

  private record Snapshot(UsageSample census, WireCounters wire) {}

  private SortedMap<NodeId, Snapshot> snapshots() {
    SortedMap<NodeId, Snapshot> snapshots = new TreeMap<>();
    for (NodeId node : hosts()) {
      snapshots.put(node, new Snapshot(census(node), WireCounters.of(stage, node)));
    }
    return snapshots;
  }

  private UsageSample census(NodeId node) {
    return UsageSample.of(stage.processes(node));
  }

  private static SortedMap<String, ClusterCost.HostCost> costs(
      SortedMap<NodeId, Snapshot> before, SortedMap<NodeId, Snapshot> after) {
    SortedMap<String, ClusterCost.HostCost> costs = new TreeMap<>();
    after.forEach((node, now) -> {
      Snapshot then = before.getOrDefault(node, now);
      costs.put(
          node.name(),
          new ClusterCost.HostCost(
              now.census().since(then.census()), now.wire().since(then.wire())));
    });
    return costs;
  }

  /** Returns the PIDs of all processes except PostgreSQL's, each with its host and component. */
  private static SortedMap<Long, String> controllers(SortedMap<NodeId, Snapshot> now) {
    SortedMap<Long, String> names = new TreeMap<>();
    now.forEach((node, snapshot) ->
        snapshot.census().parts().keySet().stream()
            .filter(Component::isControl)
            .forEach(part ->
                snapshot
                    .census()
                    .processes(part)
                    .forEach(process -> names.put(process, node + " " + part.id()))));
    return names;
  }

  private Optional<SyncTrace> trace(SortedMap<Long, String> processes) {
    try {
      return Optional.of(
          SyncTrace.of(stage.namespace(stage.witness()), List.copyOf(processes.keySet())));
    } catch (DrillFailed refused) {
      skipped.add(refused.what());
      return Optional.empty();
    }
  }

  private Optional<ClusterCost.Syncs> counts(SyncTrace trace, SortedMap<Long, String> processes) {
    try {
      return Optional.of(new ClusterCost.Syncs(trace.counts(processes)));
    } catch (DrillFailed lost) {
      skipped.add(lost.what());
      return Optional.empty();
    }
  }

  /** Measures a failover. If the system is not ready, the idle measurements are still kept. */
  private Optional<ClusterCost.FailoverCost> failover() {
    Optional<NodeId> victim = primary().map(Server::node);
    if (victim.isEmpty() || !Await.holds(CALM_LIMIT, () -> contender.missing().isEmpty())) {
      problems.add("no failover, as it was not ready: " + contender.missing().orElse("no primary"));
      return Optional.empty();
    }
    return Optional.of(failover(victim.get()));
  }

  private ClusterCost.FailoverCost failover(NodeId victim) {
    List<NodeId> left = hosts().stream().filter(node -> !node.equals(victim)).toList();
    long before = left.stream().mapToLong(node -> census(node).controlCpuMillis()).sum();
    MonotonicTime struck = ProbeClock.now();
    contender.hold(victim);
    stage.killAll(victim);
    boolean moved = Await.holds(FAILOVER, () -> primary().isPresent());
    Optional<Long> movedAfter = Optional.of(ProbeClock.now().since(struck).toMillis());
    Await.holds(FAILOVER, () -> ProbeClock.now().isAtLeast(struck.plus(FAILOVER)));
    long after = left.stream().mapToLong(node -> census(node).controlCpuMillis()).sum();
    if (!moved) {
      problems.add("no other primary within %d s".formatted(FAILOVER.toSeconds()));
    }
    return new ClusterCost.FailoverCost(
        left.stream().map(NodeId::name).toList(),
        ProbeClock.now().since(struck).toMillis(),
        after - before,
        movedAfter.filter(_ -> moved));
  }

  private Optional<Server> primary() {
    return RolesBeforeFault.primaries(contender).stream().findFirst();
  }
}
