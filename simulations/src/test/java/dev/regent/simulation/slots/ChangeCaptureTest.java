package dev.regent.simulation.slots;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.simulation.demo.CommandRun;
import dev.regent.simulation.demo.LocalPlans;
import dev.regent.simulation.harness.cluster.ClusterFiles;
import dev.regent.simulation.harness.cluster.ClusterPlan;
import dev.regent.simulation.harness.cluster.DaemonCommand;
import dev.regent.simulation.harness.cluster.LocalCluster;
import dev.regent.simulation.harness.control.ClusterStatus;
import dev.regent.simulation.harness.control.Signals;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.postgres.PostgresBinaries;
import dev.regent.simulation.harness.postgres.Server;
import dev.regent.simulation.harness.postgres.Sql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Consumers that recreate a missing slot follow real daemons through role changes. */
@Tag("process")
@Tag("change-capture")
@ResourceLock("real nodes")
class ChangeCaptureTest {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final int ROLE_CHANGES = 15;

  private final ConcurrentSkipListSet<Integer> acknowledged = new ConcurrentSkipListSet<>();
  private final AtomicInteger ids = new AtomicInteger();
  private volatile boolean writing = true;

  @ParameterizedTest
  @ValueSource(ints = {15, 18})
  void consumersSeeEveryRowAcrossTenSwitchoversAndFiveFailovers(int major, @TempDir Path directory)
      throws Exception {
    ClusterPlan plan = plan(major, directory);
    try (LocalCluster cluster = new LocalCluster(plan, _ -> {})) {
      cluster.start(false, DaemonCommand.own(Optional.empty()));
      cluster.awaitReady();
      run(cluster, "CREATE TABLE captured (id int); GRANT ALL ON captured TO app");
      run(cluster, "ALTER ROLE app REPLICATION");
      try (var polling = new ChangeConsumer("polling", false, plan.servers(), cluster.client());
          var streaming = new ChangeConsumer("streaming", true, plan.servers(), cluster.client())) {
        changeRolesWhileWriting(cluster, List.of(polling, streaming));
      }
      assertThat(regent(cluster, "status").out()).doesNotContain("were lost", "did not follow");
      slotsThatWouldBeLostAreNamed(cluster);
    } finally {
      new ClusterFiles(plan).clear();
    }
  }

  private void changeRolesWhileWriting(LocalCluster cluster, List<ChangeConsumer> consumers) {
    Await.until(
        LIMIT, "the slots", () -> consumers.stream().allMatch(one -> one.slotsCreated.get() > 0));
    Thread writer = Thread.ofPlatform().start(() -> write(cluster));
    try {
      for (int change = 1; change <= ROLE_CHANGES; change++) {
        // Each consumer is behind during two changes in a row, and reads during the next two.
        consumers.getFirst().setReading(change % 4 < 2);
        consumers.getLast().setReading(change % 4 >= 2);
        awaitNewRows();
        changeRole(cluster, change % 3 == 0);
      }
      awaitNewRows();
    } finally {
      writing = false;
      Await.ended(writer);
    }
    for (ChangeConsumer consumer : consumers) {
      consumer.setReading(true);
      var _ = Await.holds(LIMIT, () -> consumer.seen.contains(acknowledged.last()));
      assertThat(acknowledged.stream().filter(id -> !consumer.seen.contains(id)))
          .as("rows missed by %s", consumer)
          .isEmpty();
      assertThat(consumer.slotsCreated).as("slots created by %s", consumer).hasValue(1);
    }
    System.out.printf("Both consumers saw all %d rows.%n", acknowledged.size());
  }

  private void awaitNewRows() {
    int before = acknowledged.size();
    Await.until(LIMIT, "new rows", () -> acknowledged.size() >= before + 5);
  }

  private void write(LocalCluster cluster) {
    for (int attempt = 0; writing; attempt++) {
      Server server = cluster.servers().get(attempt % 2);
      try (Sql sql = Sql.open(server.endpoint(), cluster.client(), Sql.Patience.USUAL)) {
        while (writing) {
          int id = ids.incrementAndGet();
          sql.run("INSERT INTO captured VALUES (" + id + ")");
          if (!sql.hasWarned()) {
            acknowledged.add(id);
          }
          Await.pass(Duration.ofMillis(20));
        }
      } catch (SQLException notThePrimary) {
        Await.pass(Duration.ofMillis(50));
      }
    }
  }

  private static void changeRole(LocalCluster cluster, boolean byCrash) {
    Server old = primary(cluster);
    Server next = standby(cluster);
    if (byCrash) {
      Signals.killPostmaster(old);
    } else {
      Await.until(LIMIT, "a switchover", () -> cluster.switchover(next.node()).isAccepted());
    }
    if (!Await.holds(LIMIT, () -> primary(cluster).equals(next))) {
      throw new DrillFailed(next.node() + " did not take over: " + cluster.history(next.node()));
    }
  }

  private static void slotsThatWouldBeLostAreNamed(LocalCluster cluster) {
    assertThat(possibleSwitchover(cluster)).doesNotContain("warning");
    String target = standby(cluster).node().name();

    regent(cluster, "reinit", "--node", target, "--timeout", "2min").succeeded();

    String named =
        "would not survive a switchover or failover to %s: polling, streaming (".formatted(target);
    assertThat(possibleSwitchover(cluster)).contains(named);
    assertThat(regent(cluster, "status").out()).contains(named);
    assertThat(regent(cluster, "switchover", "--yes").succeeded())
        .containsSubsequence("warning: ", named, target + " is the primary");
    // Slots are listed together only if their consumers stopped at the same position.
    assertThat(regent(cluster, "status").out())
        .containsPattern("were lost in a role change: polling(, | \\([^)]*\\); )streaming \\(");
  }

  private static String possibleSwitchover(LocalCluster cluster) {
    return Await.result(
            LIMIT,
            "a dry run",
            () -> regent(cluster, "switchover", "--dry-run"),
            run -> run.code() == 0)
        .out();
  }

  private static CommandRun regent(LocalCluster cluster, String command, String... arguments) {
    return CommandRun.of(
        cluster.plan().nodes().getFirst().files().configuration(), command, arguments);
  }

  private static void run(LocalCluster cluster, String statement) throws SQLException {
    try (Sql sql = Sql.at(primary(cluster), cluster.superuser(), Sql.Patience.LONG)) {
      sql.run(statement);
    }
  }

  /** Waits until the cluster is redundant. */
  private static Server primary(LocalCluster cluster) {
    var node =
        Await.some(
            LIMIT,
            "redundancy",
            () ->
                cluster.status().filter(ClusterStatus::redundant).flatMap(ClusterStatus::primary));
    return cluster.servers().stream()
        .filter(one -> one.node().equals(node))
        .findFirst()
        .orElseThrow();
  }

  private static Server standby(LocalCluster cluster) {
    return cluster.servers().get(1 - cluster.servers().indexOf(primary(cluster)));
  }

  private static ClusterPlan plan(int major, Path directory) throws IOException {
    Path binaries =
        Stream.of("/usr/lib/postgresql", "/var/cache/regent/postgresql")
            .map(root -> Path.of(root, Integer.toString(major), "bin"))
            .filter(bin -> Files.isExecutable(bin.resolve("postgres")))
            .findFirst()
            .orElseGet(() -> Assumptions.abort("run .ci/postgresql " + major));
    ClusterPlan usual = LocalPlans.threeNodes(directory);
    Map<String, String> settings = new TreeMap<>(usual.settings());
    settings.put("wal_level", "logical");
    return new ClusterPlan(
        usual.place(),
        new PostgresBinaries(binaries, usual.programs().osUser()),
        usual.terms(),
        usual.vip(),
        usual.nodes(),
        settings,
        usual.clients(),
        usual.pgbouncers(),
        usual.secured(),
        usual.spares());
  }
}
