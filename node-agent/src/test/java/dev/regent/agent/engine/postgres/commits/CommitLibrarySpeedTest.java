package dev.regent.agent.engine.postgres.commits;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.process.Tool;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.message.Remedy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Compares pgbench's throughput with and without the library, with a synchronous standby. */
@Tag("benchmark")
@Isolated
class CommitLibrarySpeedTest {
  /** One comparison varies by about 8%, so the median of this many varies by about 1%. */
  private static final int PAIRS = 101;

  @Test
  void theLibraryCostsAtMostTwoPercent() throws Exception {
    try (TestCluster with = new TestCluster("a", "b");
        TestCluster without = new TestCluster("a", "b")) {
      TestNode loaded = start(with, true);
      TestNode plain = start(without, false);
      List<Double> ratios = new ArrayList<>();
      // The order is symmetric, so a machine that gets slower or faster favors neither side.
      for (int pair = 0; pair < PAIRS; pair++) {
        double first = throughput(loaded);
        double middle = throughput(plain) + throughput(plain);
        ratios.add((first + throughput(loaded)) / middle);
      }
      Collections.sort(ratios);
      System.out.printf(
          "MEASURED throughput with the library: median ratio %.3f, quartiles %.3f and %.3f%n",
          ratios.get(PAIRS / 2), ratios.get(PAIRS / 4), ratios.get(PAIRS * 3 / 4));
      assertThat(ratios.get(PAIRS / 2)).isGreaterThanOrEqualTo(0.98);
    }
  }

  private static TestNode start(TestCluster cluster, boolean library) throws Exception {
    TestNode a = cluster.get(0);
    TestNode b = cluster.get(1);
    a.becomeFirstPrimary();
    Nodes.execute(
        a,
        "ALTER SYSTEM SET autovacuum = off",
        "ALTER SYSTEM SET regent.protect_commits = " + library);
    Nodes.restart(a, 3);
    assertThat(a.query("SHOW shared_preload_libraries").isEmpty()).isNotEqualTo(library);
    pgbench(a, "--initialize --scale=4");
    b.follow(a, Remedy.NONE);
    a.sync(new SyncRule(1, List.of(b.id)));
    return a;
  }

  private static double throughput(TestNode node) throws Exception {
    String output = pgbench(node, "--no-vacuum --protocol=prepared --client=4 --time=1");
    return Double.parseDouble(output.replaceFirst("(?s).*tps = ([0-9.]+).*", "$1"));
  }

  private static String pgbench(TestNode node, String options) throws Exception {
    List<String> command = new ArrayList<>(List.of(node.settings.program("pgbench")));
    command.addAll(List.of(options.split(" ")));
    command.add("postgresql://app:app@%s/postgres".formatted(node.endpoint));
    return node.engine.server().helpers().run(Tool.other("pgbench"), command, TestNode.LIMIT);
  }
}
