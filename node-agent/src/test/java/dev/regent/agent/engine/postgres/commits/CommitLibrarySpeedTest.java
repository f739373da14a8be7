package dev.regent.agent.engine.postgres.commits;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.postgres.Programs;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.process.Tool;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.message.Remedy;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Compares throughputs with and without the library, with a synchronous standby. */
@Tag("benchmark")
@Isolated
class CommitLibrarySpeedTest {
  /** One comparison varies by about 8%, so the median of this many varies by about 1%. */
  private static final int PAIRS = Integer.getInteger("regent.runs", 101);

  private static final int TURNS = 6;
  private static final int TRANSACTIONS = 5000;

  private static final String COMMITS =
      "DO $$ BEGIN FOR i IN 1..%d LOOP INSERT INTO fed VALUES (i); COMMIT; END LOOP; END $$"
          .formatted(TRANSACTIONS);

  private final TestCluster one = new TestCluster(Programs.chosen(), "logical", List.of("a", "b"));
  private final TestCluster other =
      new TestCluster(Programs.chosen(), "logical", List.of("a", "b"));
  private final List<TestNode> primaries = List.of(create(one), create(other));
  private int timeline = 2;

  private interface Rate {
    double of(TestNode node) throws Exception;
  }

  CommitLibrarySpeedTest() throws Exception {
    restartWithLibraryIn(one);
  }

  @AfterEach
  void stop() throws Exception {
    one.close();
    other.close();
  }

  @Test
  void pgbenchLosesAtMostTwoPercent() throws Exception {
    assertThat(compare("pgbench", CommitLibrarySpeedTest::throughput)).isGreaterThanOrEqualTo(0.98);
  }

  @Test
  void aLogicalConsumerLosesAtMostThreePercent() throws Exception {
    for (TestNode node : primaries) {
      node.query("SELECT pg_create_logical_replication_slot('start', 'test_decoding')");
      Nodes.execute(node, "SET synchronous_commit = off", COMMITS, COMMITS, COMMITS, COMMITS);
      node.insert(1);
    }
    assertThat(compare("a consumer", CommitLibrarySpeedTest::decode)).isGreaterThanOrEqualTo(0.97);
  }

  @Test
  void aSubscriptionLosesAtMostThreePercent() throws Exception {
    try (TestCluster source = new TestCluster(Programs.chosen(), "logical", List.of("p"))) {
      TestNode publisher = source.get(0);
      publisher.becomeFirstPrimary();
      for (TestNode node : primaries) {
        String database = name(node);
        Nodes.execute(
            publisher,
            "CREATE SCHEMA " + database,
            "CREATE TABLE %s.fed (id int)".formatted(database),
            "CREATE PUBLICATION %s FOR TABLE %<s.fed".formatted(database));
        Nodes.execute(
            node,
            "CREATE SCHEMA " + database,
            "CREATE TABLE %s.fed (id int, at timestamptz DEFAULT clock_timestamp())"
                .formatted(database),
            ("CREATE SUBSCRIPTION %s CONNECTION 'host=127.0.0.1 port=%d dbname=postgres user=app"
                    + " password=app' PUBLICATION %1$s WITH (copy_data = false)")
                .formatted(database, publisher.endpoint.port()));
      }
      assertThat(compare("a subscription", node -> apply(publisher, node)))
          .isGreaterThanOrEqualTo(0.97);
    }
  }

  /**
   * The order is symmetric, so a machine that gets slower or faster favors neither side. The
   * library also changes sides, because two equal servers may differ by a few percent while they
   * run.
   */
  private double compare(String name, Rate rate) throws Exception {
    List<Double> ratios = new ArrayList<>();
    int turn = Math.ceilDiv(PAIRS, TURNS);
    for (int pair = 0; pair < PAIRS; pair++) {
      int side = pair / turn % 2;
      TestNode loaded = primaries.get(side);
      TestNode plain = primaries.get(1 - side);
      if (pair > 0 && pair % turn == 0) {
        restartWithLibraryIn(side == 0 ? one : other);
      }
      double first = rate.of(loaded);
      double middle = rate.of(plain) + rate.of(plain);
      ratios.add((first + rate.of(loaded)) / middle);
    }
    Collections.sort(ratios);
    System.out.printf(
        "MEASURED %s with the library: median ratio %.3f, quartiles %.3f and %.3f%n",
        name, ratios.get(PAIRS / 2), ratios.get(PAIRS / 4), ratios.get(PAIRS * 3 / 4));
    return ratios.get(PAIRS / 2);
  }

  private String name(TestNode node) {
    return "side" + primaries.indexOf(node);
  }

  /** Returns the rate at which a subscription applies transactions that a lock has held back. */
  private double apply(TestNode publisher, TestNode node) throws Exception {
    String table = name(node) + ".fed";
    try (Connection holder = node.admin()) {
      holder.setAutoCommit(false);
      holder.createStatement().execute("TRUNCATE " + table);
      Nodes.execute(publisher, "SET synchronous_commit = off", COMMITS.replace("fed", table));
      publisher.query("SELECT pg_logical_emit_message(true, 'flush', txid_current()::text)");
      holder.commit();
    }
    // A login for each poll would take more CPU time than the subscription.
    Nodes.execute(
        node,
        "SET statement_timeout = '1min'",
        "DO $$ BEGIN WHILE count(*) < %d FROM %s LOOP PERFORM pg_sleep(0.1); END LOOP; END $$"
            .formatted(TRANSACTIONS, table));
    return 1
        / Double.parseDouble(
            node.query("SELECT extract(epoch FROM max(at) - min(at)) FROM " + table));
  }

  /** Returns the rate at which pg_recvlogical reads the same transactions again. */
  private static double decode(TestNode node) throws Exception {
    node.query("SELECT pg_copy_logical_replication_slot('start', 'copy')");
    String end = node.query("SELECT pg_current_wal_flush_lsn()");
    long start = System.nanoTime();
    run(
        node,
        "pg_recvlogical",
        "--start --slot=copy --file=/dev/null -F0 -n --endpos=" + end + " -d");
    double rate = 1.0 / (System.nanoTime() - start);
    Nodes.awaitTrue(node, "SELECT NOT active FROM pg_replication_slots WHERE slot_name = 'copy'");
    node.query("SELECT pg_drop_replication_slot('copy')");
    return rate;
  }

  private static TestNode create(TestCluster cluster) throws Exception {
    TestNode a = cluster.get(0);
    a.becomeFirstPrimary();
    Nodes.execute(a, "CREATE TABLE fed (id int)", "ALTER SYSTEM SET autovacuum = off");
    run(a, "pgbench", "--initialize --scale=4");
    return a;
  }

  private void restartWithLibraryIn(TestCluster chosen) throws Exception {
    timeline++;
    for (TestCluster cluster : List.of(one, other)) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      boolean library = cluster.equals(chosen);
      Nodes.execute(a, "ALTER SYSTEM SET regent.protect_commits = " + library);
      Nodes.restart(a, timeline);
      assertThat(a.query("SHOW shared_preload_libraries").isEmpty()).isNotEqualTo(library);
      b.follow(a, Remedy.NONE);
      a.sync(new SyncRule(1, List.of(b.id)));
    }
  }

  private static double throughput(TestNode node) throws Exception {
    String output = run(node, "pgbench", "--no-vacuum --protocol=prepared --client=4 --time=1");
    // pgbench prints no rate for a second without any transaction.
    return output.contains("actually processed: 0\n")
        ? 0
        : Double.parseDouble(output.replaceFirst("(?s).*tps = ([0-9.]+).*", "$1"));
  }

  private static String run(TestNode node, String program, String options) throws Exception {
    List<String> command = new ArrayList<>(List.of(node.settings.program(program)));
    command.addAll(List.of(options.split(" ")));
    command.add("postgresql://app:app@%s/postgres".formatted(node.endpoint));
    return node.engine.server().helpers().run(Tool.other(program), command, TestNode.LIMIT);
  }
}
