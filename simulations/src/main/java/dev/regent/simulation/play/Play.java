package dev.regent.simulation.play;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.scenario.Expectation;
import dev.regent.simulation.scenario.Judge;
import dev.regent.simulation.scenario.Recording;
import dev.regent.simulation.scenario.Scenario;
import dev.regent.simulation.scenario.Step;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.script.Convergence;
import dev.regent.simulation.script.Director;
import dev.regent.simulation.script.Repairs;
import dev.regent.simulation.world.WorldSettings;
import dev.regent.simulation.world.base.Nanos;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Runs a scenario under Regent. The invariants of docs/internals/safety.md are checked after every
 * event, and the scenario's expectations at the end.
 */
public final class Play {
  private static final Duration SETTLING = Duration.ofSeconds(90);
  private static final Duration STEP = Duration.ofMillis(100);

  private final Scenario scenario;
  private final Cluster cluster;
  private final SortedMap<String, String> cast;
  private final Recorder recorder;

  private Play(Scenario scenario) {
    this.scenario = scenario;
    this.cluster =
        scenario.cold() ? Cluster.of(scenario.settings()) : Cluster.settled(scenario.settings());
    this.cast = scenario.cold() ? new TreeMap<>() : cast(cluster, scenario.settings());
    this.recorder = new Recorder(cluster);
  }

  /**
   * The result of a run.
   *
   * @param findings a finding for each expectation
   * @param unsettled what was still missing when the cluster should have recovered
   * @param events the number of simulated events
   */
  public record Outcome(
      Scenario scenario,
      Recording recording,
      List<Judge.Finding> findings,
      Optional<String> unsettled,
      long events) {
    public boolean passed() {
      return recording.broken().isEmpty()
          && unsettled.isEmpty()
          && findings.stream().allMatch(Judge.Finding::met);
    }
  }

  /**
   * Runs and judges the scenario. A violated invariant or an unmet expectation is part of the
   * outcome. An exception means that the simulator itself has a defect, or that a step names a role
   * for which the cluster has no node, such as {@code standby2}.
   */
  public static Outcome run(Scenario scenario) {
    return new Play(scenario).run();
  }

  private Outcome run() {
    cluster.world().watch(recorder);
    recorder.begin();
    Optional<String> broken = broken(this::perform);
    boolean redundant = Convergence.missing(cluster.world()).isEmpty();
    Recording recording = recorder.recording(cast, redundant, broken);
    List<Expectation> expected = scenario.expected();
    Optional<String> unsettled =
        broken.isEmpty() && scenario.settles() ? settle() : Optional.empty();
    return new Outcome(
        scenario,
        recording,
        Judge.judge(recording, expected),
        unsettled,
        cluster.world().sim().agenda().happened());
  }

  private void perform() {
    Director director = new Director(cluster.world(), cast);
    long start = cluster.world().now();
    for (Step step : scenario.steps()) {
      runUntil(start + Nanos.of(step.at()));
      recorder.mark(Recording.Kind.FAULT, step.text());
      director.perform(step);
    }
    runUntil(start + Nanos.of(scenario.length()));
    cluster.requireNothingLost();
  }

  private void runUntil(long time) {
    cluster.runFor(Duration.ofNanos(Math.max(0, time - cluster.world().now())));
  }

  private static Optional<String> broken(Runnable what) {
    try {
      what.run();
      return Optional.empty();
    } catch (AssertionError violation) {
      return Optional.of(String.valueOf(violation.getMessage()));
    }
  }

  /** Repairs all faults, and waits for the cluster to recover (I8). */
  private Optional<String> settle() {
    Repairs.mend(cluster.world());
    long limit = cluster.world().now() + Nanos.of(SETTLING);
    Optional<String> missing = Convergence.missing(cluster.world());
    while (missing.isPresent() && cluster.world().now() < limit) {
      Optional<String> broken = broken(() -> cluster.runFor(STEP));
      if (broken.isPresent()) {
        return broken;
      }
      missing = Convergence.missing(cluster.world());
    }
    return missing.or(() -> broken(cluster::requireNothingLost));
  }

  private static SortedMap<String, String> cast(Cluster cluster, WorldSettings settings) {
    SortedMap<String, String> cast = new TreeMap<>();
    List<NodeId> standbys = cluster.standbys();
    cast.put("primary", cluster.primary().name());
    cast.put("leader", cluster.leader().name());
    put(cast, "standby", standbys, 0);
    put(cast, "standby2", standbys, 1);
    put(cast, "witness", settings.witnesses(), 0);
    return cast;
  }

  private static void put(
      SortedMap<String, String> cast, String word, List<NodeId> nodes, int index) {
    if (index < nodes.size()) {
      cast.put(word, nodes.get(index).name());
    }
  }
}
