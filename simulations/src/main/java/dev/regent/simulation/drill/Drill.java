package dev.regent.simulation.drill;

import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.control.RedundancyWatch;
import dev.regent.simulation.harness.control.RunningCluster;
import dev.regent.simulation.harness.control.Scene;
import dev.regent.simulation.harness.load.Load;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.os.ProbeClock;
import dev.regent.simulation.harness.postgres.Server;
import dev.regent.simulation.harness.probes.Commit;
import dev.regent.simulation.harness.probes.Probes;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Injects one fault into a redundant cluster, and measures its effect with <em>writers</em>, which
 * are clients that insert a row at a fixed interval. One writer connects to whichever server is
 * writable, as an application would. Each data node also has a writer that uses only its server.
 *
 * <ol>
 *   <li>The cluster is redundant, the fault is prepared, and the writers start.
 *   <li>The fault is injected. It lasts for its minimum time and, unless it is meant to take the
 *       cluster down, until clients can write again.
 *   <li>The fault is healed, the cluster becomes redundant, and the writers stop.
 *   <li>{@link Verdict} looks for every acknowledged row and compares the servers.
 * </ol>
 */
final class Drill {
  private static final Duration LOCAL_BEAT = Duration.ofMillis(50);
  private static final Duration RECOVERY_LIMIT = Duration.ofSeconds(90);
  private static final Duration REDUNDANCY_LIMIT = Duration.ofMinutes(3);

  private final Strike strike;
  private final Fault fault;
  private final Scene scene;
  private final List<String> problems = new ArrayList<>();

  private Drill(Strike strike, Scene scene) {
    this.strike = strike;
    this.fault = strike.fault();
    this.scene = scene;
  }

  /** A fault, and the load under which it is injected. */
  record Strike(Fault fault, Load load) {}

  /**
   * The observations of a drill.
   *
   * @param redundantSince empty if the cluster was not redundant again within the limit
   * @param end the time at which the writers were told to stop
   * @param clientCommits the commits of the writer that connects to whichever server is writable
   * @param allCommits the commits of all writers
   */
  record Observed(
      Strike strike,
      Scene scene,
      MonotonicTime struck,
      Optional<MonotonicTime> redundantSince,
      MonotonicTime end,
      List<Commit> clientCommits,
      List<Commit> allCommits,
      List<String> problems) {}

  /**
   * Runs a drill to its end.
   *
   * @param number the drill's number, which determines the writers' IDs and must not be used twice
   *     with the same database
   * @throws DrillFailed if the drill could not begin, in which case no fault was injected
   */
  static Observed run(Strike strike, RunningCluster cluster, int number) {
    RedundancyWatch.awaitCalm(cluster, REDUNDANCY_LIMIT);
    return new Drill(strike, Scene.of(cluster)).run(number);
  }

  private Observed run(int number) {
    Fault.Ready ready = prepare();
    try (Probes probes = started(ready, () -> Probes.start(places(scene.cluster()), number));
        Load.Running load = started(ready, () -> strike.load().begin(scene.loadPlace()));
        RedundancyWatch watch = RedundancyWatch.start(scene.cluster())) {
      MonotonicTime struck = ProbeClock.now();
      strike(ready, probes, struck);
      load.stop();
      Optional<MonotonicTime> redundant = watch.await(REDUNDANCY_LIMIT);
      if (redundant.isEmpty()) {
        problems.add("not redundant again: " + watch.missing());
      }
      MonotonicTime end = ProbeClock.now();
      probes.stop();
      return new Observed(
          strike,
          scene,
          struck,
          redundant,
          end,
          probes.clientCommits().acknowledged(),
          probes.acknowledged(),
          problems);
    }
  }

  private Fault.Ready prepare() {
    try {
      return fault.prepare(scene);
    } catch (SQLException failed) {
      throw new DrillFailed(
          "cannot prepare %s: %s".formatted(fault.name(), failed.getMessage()), failed);
    }
  }

  private static Probes.Places places(RunningCluster cluster) {
    return new Probes.Places(
        cluster.servers(), cluster.client(), Thread::new, cluster::threadsOn, LOCAL_BEAT);
  }

  /** Starts the writers or the load, and undoes the fault's preparation if that fails. */
  private <T> T started(Fault.Ready ready, Beginning<T> beginning) {
    try {
      return beginning.begin();
    } catch (SQLException failed) {
      heal(ready);
      throw new DrillFailed("the load cannot begin: " + failed.getMessage(), failed);
    } catch (DrillFailed failed) {
      heal(ready);
      throw failed;
    }
  }

  private interface Beginning<T> {
    T begin() throws SQLException;
  }

  private void strike(Fault.Ready ready, Probes probes, MonotonicTime struck) {
    try {
      ready.inject();
      awaitService(probes, struck);
    } catch (SQLException | DrillFailed failed) {
      problems.add(failed.getMessage());
    } finally {
      heal(ready);
    }
  }

  private void awaitService(Probes probes, MonotonicTime struck) {
    if (fault.effect() == Fault.Effect.MOVES) {
      List<NodeId> others = scene.standbys().stream().map(Server::node).toList();
      Await.until(
          RECOVERY_LIMIT,
          "clients write again through one of " + others,
          () -> others.stream().anyMatch(node -> probes.hasWritten(struck, Optional.of(node))));
    }
    MonotonicTime enough = struck.plus(fault.atLeast(scene.cluster().timings()));
    if (ProbeClock.now().isBefore(enough)) {
      Await.pass(enough.since(ProbeClock.now()));
    }
    if (fault.effect() != Fault.Effect.DOWN) {
      MonotonicTime since = ProbeClock.now();
      Await.until(
          RECOVERY_LIMIT, "clients write again", () -> probes.hasWritten(since, Optional.empty()));
    }
  }

  private void heal(Fault.Ready ready) {
    try {
      ready.heal();
    } catch (SQLException | DrillFailed failed) {
      problems.add("healing: " + failed.getMessage());
    }
  }
}
