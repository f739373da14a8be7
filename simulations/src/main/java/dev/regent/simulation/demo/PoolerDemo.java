package dev.regent.simulation.demo;

import dev.regent.agent.cli.ExitCodes;
import dev.regent.agent.cli.SubCommands;
import dev.regent.agent.cli.Terminal;
import dev.regent.agent.service.pooler.PgBouncerProgram;
import dev.regent.simulation.harness.cluster.ClusterPlan;
import dev.regent.simulation.harness.cluster.LocalCluster;
import dev.regent.simulation.harness.cluster.NodePlan;
import dev.regent.simulation.harness.os.CannotStart;
import dev.regent.simulation.harness.os.Screen;
import dev.regent.simulation.harness.os.ShutdownHook;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Enables the managed pooler on the demo's cluster, and then runs until it is stopped. */
record PoolerDemo(LocalCluster cluster, Screen screen) {
  static void requirePgBouncer() {
    Optional<String> problem = PgBouncerProgram.problem();
    if (problem.isPresent()) {
      throw new CannotStart(problem.get());
    }
  }

  int run() throws IOException {
    ClusterPlan plan = cluster.plan();
    screen.say("starting nodes a, b (PostgreSQL and PgBouncer) and w (witness) in " + plan.root());
    cluster.awaitReady();
    Path rules = plan.root().resolve("rules");
    Files.writeString(rules, "local all all peer\nhost all app 127.0.0.0/8 scram-sha-256\n");
    regent("hba", "set", rules.toString());
    // The demo listens only on loopback addresses.
    regent("pooler", "enable", "--accept-outdated");
    screen.print(guide(plan));
    ShutdownHook.awaitSignal();
    return ExitCodes.OK;
  }

  private Path configuration() {
    return cluster.plan().dataNodes().getFirst().files().configuration();
  }

  private void regent(String command, String... words) {
    var output = new ByteArrayOutputStream();
    Terminal quiet =
        Terminal.ofProcess().printingTo(new PrintStream(output, true, StandardCharsets.UTF_8));
    List<String> all =
        Stream.concat(Stream.of(words), Stream.of("--config=" + configuration())).toList();
    if (SubCommands.all().find(command).orElseThrow().run(all, quiet) != ExitCodes.OK) {
      throw new CannotStart(
          "regent %s has failed. %s"
              .formatted(command, output.toString(StandardCharsets.UTF_8).strip()));
    }
  }

  private String guide(ClusterPlan plan) {
    Path here = Path.of("").toAbsolutePath();
    return """
    The pooler is serving. In another terminal, in this directory, start some clients:
      export PGPASSFILE=%s PGHOST=%s PGPORT=6432 PGUSER=app PGDATABASE=demo
      pgbench -i && pgbench -c 8 -R 200 -T 600 -P 1

    In a third terminal, move the primary. The clients wait briefly, and get no error:
      export REGENT_CONFIG=%s
      ./regent switchover
      ./regent status

    Press Ctrl-C to stop the demo.
    """
        .formatted(
            InteractiveDemo.shortened(here, plan.pgpass()),
            plan.dataNodes().stream().map(NodePlan::address).collect(Collectors.joining(",")),
            InteractiveDemo.shortened(here, configuration()));
  }
}
