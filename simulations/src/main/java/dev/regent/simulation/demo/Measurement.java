package dev.regent.simulation.demo;

import dev.regent.agent.cli.ExitCodes;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.simulation.drill.GrantToWrite;
import dev.regent.simulation.harness.cluster.ClusterFiles;
import dev.regent.simulation.harness.cluster.LocalCluster;
import dev.regent.simulation.harness.control.ClusterStatus;
import dev.regent.simulation.harness.control.NodeControl;
import dev.regent.simulation.harness.control.Signals;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.CannotStart;
import dev.regent.simulation.harness.os.FreePorts;
import dev.regent.simulation.harness.os.ProbeClock;
import dev.regent.simulation.harness.os.ProcessUse;
import dev.regent.simulation.harness.os.Screen;
import dev.regent.simulation.harness.probes.UnmanagedPair;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** {@code regent demo --measure}: prints resource usage and promotion times as a table. */
final class Measurement {
  private static final Duration WATCH = Duration.ofSeconds(20);
  private static final Duration SETTLE = Duration.ofMinutes(2);

  /**
   * The pause before each measurement, which lets a daemon that has just started finish warming up.
   */
  private static final Duration CALM = Duration.ofSeconds(10);

  private static final Duration START_LIMIT = Duration.ofMinutes(1);
  private static final int PROMOTIONS = 5;
  private static final int SCRATCH_PORT = 25432;

  private final LocalCluster cluster;
  private final Screen screen;

  Measurement(LocalCluster cluster, Screen screen) {
    this.cluster = cluster;
    this.screen = screen;
  }

  int run() throws IOException {
    cluster.awaitReady();
    Map<NodeId, Long> ready = new TreeMap<>();
    cluster.nodes().forEach(node -> ready.put(node, readyMillis(node)));
    screen.say("watching the idle daemons for %d s".formatted(WATCH.toSeconds()));
    cluster.awaitReady();
    Await.pass(SETTLE);
    screen.print(
        "%-6s %12s %12s %14s %16s%n"
            .formatted("NODE", "READY ms", "DAEMON MB", "DAEMON CPU %", "GUARD MB"));
    idle(ready);
    screen.say("switching over");
    screen.print("grant until the first accepted write, ms: %s%n".formatted(grantsToWrites()));
    screen.say("measuring PostgreSQL's own promotion on a scratch pair of servers");
    cluster.close();
    screen.print(promotions());
    return ExitCodes.OK;
  }

  /** Measures a daemon's restart until it answers over HTTP, with PostgreSQL already running. */
  private long readyMillis(NodeId node) {
    NodeControl control = cluster.control(node);
    Await.pass(CALM);
    control.hold();
    control.daemon().ifPresent(Signals::kill);
    Await.until(START_LIMIT, node + " ended", () -> control.daemon().isEmpty());
    Await.until(START_LIMIT, node + " is silent", () -> !control.isAnswering());
    MonotonicTime start = ProbeClock.now();
    control.release();
    Await.until(START_LIMIT, node + " answers", control::isAnswering);
    return ProbeClock.now().since(start).toMillis();
  }

  private void idle(Map<NodeId, Long> ready) throws IOException {
    Map<NodeId, ProcessUse> before = new TreeMap<>();
    for (NodeId node : cluster.nodes()) {
      before.put(node, use(cluster.control(node).daemon()));
    }
    Await.pass(WATCH);
    for (NodeId node : cluster.nodes()) {
      ProcessUse after = use(cluster.control(node).daemon());
      ProcessUse guard = use(cluster.control(node).guard());
      screen.print(
          "%-6s %12d %12d %14.1f %16d%n"
              .formatted(
                  node,
                  ready.get(node),
                  after.residentMegabytes(),
                  after.cpuPercent(before.getOrDefault(node, ProcessUse.NONE), WATCH),
                  guard.residentMegabytes()));
    }
  }

  private static ProcessUse use(Optional<Long> process) throws IOException {
    return process.isPresent() ? ProcessUse.of(process.get()) : ProcessUse.NONE;
  }

  private List<Long> grantsToWrites() {
    List<Long> millis = new ArrayList<>();
    for (int number = 1; number <= PROMOTIONS; number++) {
      Await.until(
          START_LIMIT,
          "the cluster is redundant",
          () -> cluster.status().filter(ClusterStatus::redundant).isPresent());
      Await.pass(CALM);
      millis.add(GrantToWrite.measure(cluster, number).toMillis());
    }
    return millis;
  }

  private String promotions() throws IOException {
    List<Long> millis = new ArrayList<>();
    for (int i = 0; i < PROMOTIONS; i++) {
      Path scratch = cluster.plan().root().resolve("scratch");
      ClusterFiles.deleteTree(scratch);
      FreePorts ports = new FreePorts();
      List<Integer> two =
          List.of(
              ports.find(SCRATCH_PORT, List.of("127.0.0.1")),
              ports.find(SCRATCH_PORT, List.of("127.0.0.1")));
      try (UnmanagedPair pair = UnmanagedPair.start(scratch, cluster.programs(), two)) {
        millis.add(pair.promotionFloor().toMillis());
      } catch (SQLException failed) {
        throw new CannotStart("the scratch servers failed: " + failed.getMessage(), failed);
      }
      ClusterFiles.deleteTree(scratch);
    }
    return "bare pg_promote(false) until the first accepted write, ms: %s%n".formatted(millis);
  }
}
