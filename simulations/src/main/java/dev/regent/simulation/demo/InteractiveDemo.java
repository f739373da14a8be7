package dev.regent.simulation.demo;

import dev.regent.agent.cli.ExitCodes;
import dev.regent.agent.service.pooler.PgBouncerProgram;
import dev.regent.protocol.MonotonicTime;
import dev.regent.simulation.harness.cluster.ClusterPlan;
import dev.regent.simulation.harness.cluster.LocalCluster;
import dev.regent.simulation.harness.control.ClusterStatus;
import dev.regent.simulation.harness.os.ProbeClock;
import dev.regent.simulation.harness.os.Screen;
import dev.regent.simulation.harness.os.ShutdownHook;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Collectors;

/** Prints where to connect and what to try, and then runs until it is stopped. */
final class InteractiveDemo {
  private final LocalCluster cluster;
  private final Screen screen;

  InteractiveDemo(LocalCluster cluster, Screen screen) {
    this.cluster = cluster;
    this.screen = screen;
  }

  int run() {
    MonotonicTime start = ProbeClock.now();
    screen.say("starting nodes a, b (PostgreSQL) and w (witness) in " + cluster.plan().root());
    cluster.awaitReady();
    screen.print(
        "Ready after %.1f s: %s is primary.%n%n"
            .formatted(
                ProbeClock.now().since(start).toMillis() / 1000.0,
                cluster
                    .status()
                    .flatMap(ClusterStatus::primary)
                    .map(Object::toString)
                    .orElse("no node")));
    screen.print(guide());
    if (PgBouncerProgram.problem().isEmpty()) {
      screen.print("To see switchovers that clients do not notice, run ./regent demo --pooler.\n");
    }
    ShutdownHook.awaitSignal();
    return ExitCodes.OK;
  }

  private String guide() {
    ClusterPlan plan = cluster.plan();
    Path here = Path.of("").toAbsolutePath();
    String a = pid(plan, 0);
    String b = pid(plan, 1);
    return """
    Connect to the current primary:
      PGPASSFILE=%s psql '%s'
    Open the live page of any node in your browser:
      %s

    Try these commands in another terminal, in this directory:
      ./regent status
      ./regent switchover
      ./regent history
      kill -9 $(head -1 %s)    # crash PostgreSQL on a
      kill -9 $(head -1 %s)    # crash PostgreSQL on b
      kill -9 %s %s            # kill the daemons of a and b; the demo restarts them
      kill -STOP %s            # freeze the daemon of a; kill -CONT resumes it
      watch -n 0.5 ./regent status

    Logs: %s
    Press Ctrl-C to stop the demo.
    """
        .formatted(
            shortened(here, plan.pgpass()),
            plan.connection(),
            plan.urls().stream().map(URI::toString).collect(Collectors.joining(" ")),
            shortened(here, plan.dataNodes().get(0).files().data().resolve("postmaster.pid")),
            shortened(here, plan.dataNodes().get(1).files().data().resolve("postmaster.pid")),
            a,
            b,
            a,
            shortened(here, plan.root()) + "/*/log/");
  }

  private String pid(ClusterPlan plan, int node) {
    Optional<Long> pid = cluster.control(plan.dataNodes().get(node).id()).daemon();
    return pid.map(String::valueOf).orElse("PID");
  }

  static Path shortened(Path here, Path path) {
    return path.startsWith(here) ? here.relativize(path) : path;
  }
}
