package dev.regent.simulation.lab.trial;

import dev.regent.agent.cli.ExitCodes;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.cluster.HttpNodes;
import dev.regent.simulation.harness.cluster.LocalCluster;
import dev.regent.simulation.harness.control.NodeControl;
import dev.regent.simulation.harness.control.RedundancyWatch;
import dev.regent.simulation.harness.control.Scene;
import dev.regent.simulation.harness.control.Signals;
import dev.regent.simulation.harness.hosts.Cuts;
import dev.regent.simulation.harness.hosts.Direction;
import dev.regent.simulation.harness.hosts.Lab;
import dev.regent.simulation.harness.load.MachineLoad;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.os.ProbeClock;
import dev.regent.simulation.harness.os.Screen;
import dev.regent.simulation.harness.probes.AcknowledgedRows;
import dev.regent.simulation.harness.probes.Commit;
import dev.regent.simulation.harness.probes.DualWrites;
import dev.regent.simulation.harness.probes.Probes;
import dev.regent.simulation.harness.probes.Rows;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Runs a cluster under conditions that must not cause a failover. Every CPU and the disk are busy
 * throughout. In each ten minutes, every daemon is killed once, then all are killed together, and
 * every link loses a fifth of its packets for a minute.
 */
public final class Soak {
  private static final Duration PERIOD = Duration.ofMinutes(10);
  private static final Duration LOSSY = Duration.ofMinutes(1);
  private static final int LOSS_PERCENT = 20;
  private static final Duration CALM_LIMIT = Duration.ofMinutes(3);
  private static final Duration BEAT = Duration.ofMillis(100);
  private static final Duration REPORTED = Duration.ofSeconds(8);

  private final Lab lab;
  private final LocalCluster cluster;
  private final Screen screen;
  private final Set<String> revocations = new TreeSet<>();

  private Soak(Lab lab, Screen screen) {
    this.lab = lab;
    this.cluster = lab.cluster();
    this.screen = screen;
  }

  /** Runs the trial, prints what it finds, and returns an exit code. */
  public static int run(Lab lab, Duration length, Screen screen) {
    boolean passed = false;
    try {
      passed = new Soak(lab, screen).run(length);
    } finally {
      if (!passed) {
        lab.keepFiles();
        screen.say("the files are kept; logs: %s/*/log/".formatted(lab.cluster().plan().root()));
      }
    }
    return passed ? ExitCodes.OK : ExitCodes.FAILED;
  }

  private boolean run(Duration length) {
    RedundancyWatch.awaitCalm(cluster, CALM_LIMIT);
    Set<String> earlier = Set.copyOf(revocations());
    Map<String, Integer> predictedBefore = predicted();
    var places =
        new Probes.Places(
            cluster.servers(), cluster.client(), Thread::new, cluster::threadsOn, BEAT);
    Probes probes = Probes.start(places, 1);
    try (probes;
        MachineLoad _ = MachineLoad.start(cluster.scratch())) {
      MonotonicTime end = ProbeClock.now().plus(length);
      while (ProbeClock.now().isBefore(end)) {
        period(MonotonicTime.min(end, ProbeClock.now().plus(PERIOD)));
        screen.say("failovers so far: " + (revocations().size() - earlier.size()));
      }
    }
    RedundancyWatch.awaitCalm(cluster, CALM_LIMIT);
    Await.pass(REPORTED);
    List<String> failovers = revocations().stream().filter(one -> !earlier.contains(one)).toList();
    failovers.forEach(screen::say);
    Map<String, Integer> predicted = predicted();
    predicted.replaceAll((profile, count) -> count - predictedBefore.getOrDefault(profile, 0));
    screen.print(
        "%d minutes: %d failovers; lease advise predicts %s%n"
            .formatted(length.toMinutes(), failovers.size(), predicted));
    return keptPromises(probes.acknowledged()) && failovers.isEmpty();
  }

  /** Spreads the faults evenly over the time until {@code end}. */
  private void period(MonotonicTime end) {
    List<Runnable> faults = new ArrayList<>();
    cluster.nodes().forEach(node -> faults.add(() -> killDaemons(List.of(node))));
    faults.add(() -> killDaemons(cluster.nodes()));
    faults.add(this::losePackets);
    for (int left = faults.size(); left > 0; left--) {
      MonotonicTime next = ProbeClock.now().plus(end.since(ProbeClock.now()).dividedBy(left));
      faults.get(faults.size() - left).run();
      var _ = revocations();
      Await.pass(next.since(ProbeClock.now()));
    }
  }

  private void killDaemons(List<NodeId> nodes) {
    screen.say("killing the daemons of " + nodes);
    List<Long> killed =
        nodes.stream().flatMap(node -> cluster.control(node).daemon().stream()).toList();
    killed.forEach(Signals::kill);
    for (NodeId node : nodes) {
      NodeControl control = cluster.control(node);
      Await.until(
          CALM_LIMIT,
          "the daemon of %s answers again".formatted(node),
          () ->
              control.daemon().filter(pid -> !killed.contains(pid)).isPresent()
                  && control.isAnswering());
    }
  }

  private void losePackets() {
    screen.say("losing %d %% of the packets between the nodes".formatted(LOSS_PERCENT));
    List<Direction> all = new ArrayList<>();
    for (NodeId from : cluster.nodes()) {
      cluster.nodes().stream()
          .filter(to -> !to.equals(from))
          .forEach(to -> all.add(new Direction(from.name(), to.name())));
    }
    lab.network().apply(Cuts.NONE.lose(all, LOSS_PERCENT));
    Await.pass(LOSSY);
    lab.network().apply(Cuts.NONE);
  }

  /**
   * Adds the revocations in the nodes' histories to those seen so far, and returns them all. They
   * have to be collected repeatedly, because a history shows only the newest entries.
   */
  private Set<String> revocations() {
    for (NodeId node : cluster.nodes()) {
      cluster.history(node).stream()
          .filter(line -> line.contains(" primary-revoked "))
          .map(line -> line.substring(line.indexOf(' ') + 1))
          .filter(line ->
              revocations.stream().noneMatch(known -> revision(known).equals(revision(line))))
          .forEach(revocations::add);
    }
    return revocations;
  }

  private static String revision(String line) {
    return line.substring(0, line.indexOf(' '));
  }

  private Map<String, Integer> predicted() {
    return new HttpNodes(cluster.plan()).predictedFailovers(cluster.plan().urls().getFirst());
  }

  private boolean keptPromises(List<Commit> commits) {
    AcknowledgedRows promised = new AcknowledgedRows();
    promised.add(commits);
    try {
      int lost = promised.missingIn(Rows.of(Scene.of(cluster).primary(), cluster.client()));
      Duration dual = DualWrites.proven(commits);
      screen.print(
          "%d commits, %d lost; two writable primaries for %d ms%n"
              .formatted(commits.size(), lost, dual.toMillis()));
      return lost == 0 && dual.isZero();
    } catch (SQLException failed) {
      throw new DrillFailed("cannot read the rows: " + failed.getMessage(), failed);
    }
  }
}
