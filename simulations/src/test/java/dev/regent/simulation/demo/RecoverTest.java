package dev.regent.simulation.demo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.Endpoint;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.TimelineId;
import dev.regent.simulation.harness.cluster.ClusterFiles;
import dev.regent.simulation.harness.cluster.DaemonCommand;
import dev.regent.simulation.harness.cluster.LocalCluster;
import dev.regent.simulation.harness.cluster.NodeFiles;
import dev.regent.simulation.harness.cluster.NodePlan;
import dev.regent.simulation.harness.control.ClusterStatus;
import dev.regent.simulation.harness.control.RedundancyWatch;
import dev.regent.simulation.harness.control.Signals;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.postgres.Sql;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * The primary a and the witness w are lost, and the standby b recovers the cluster. Then both
 * return. Each test continues where the one before it ended.
 */
@Tag("process")
@Tag("recover")
@ResourceLock("real nodes")
@ExtendWith(ArchivedClasses.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Execution(ExecutionMode.SAME_THREAD)
class RecoverTest {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");
  private static final NodeId W = new NodeId("w");
  private static final String RULE = "host all all 127.0.0.0/8 scram-sha-256";
  private static final String[] CONFIRMED = {"--gone", "w,a", "--accept-data-loss"};

  private LocalCluster cluster;

  @BeforeAll
  void start(@TempDir Path directory) throws IOException, SQLException {
    cluster = new LocalCluster(DemoClusterTest.plan(directory), _ -> {});
    cluster.start(false, DaemonCommand.own(Optional.empty()));
    cluster.awaitReady();
    RedundancyWatch.awaitCalm(cluster, LIMIT);
    assertThat(cluster.status().flatMap(ClusterStatus::primary)).contains(A);
    Path rules = Files.writeString(directory.resolve("rules"), RULE + "\n");
    regent(A, "settings", "set", "work_mem=17MB").succeeded();
    regent(A, "hba", "set", rules.toString()).succeeded();
    write(A, "CREATE TABLE kept AS SELECT 'before' AS note");
  }

  @AfterAll
  void stop() throws IOException {
    cluster.close();
    new ClusterFiles(cluster.plan()).clear();
  }

  @Test
  @Order(1)
  void aClusterWhoseOtherNodesRunIsLeftAlone() {
    assertThat(regent(B, "recover", CONFIRMED).failed())
        .contains("nothing was changed", "Regent on node a still accepts connections");
    assertThat(regent(W, "recover", CONFIRMED).err()).contains("run the command on a data node");
  }

  @Test
  @Order(2)
  void withoutAFullConfirmationItOnlySaysWhatMayBeLost() {
    Signals.killNode(cluster, W);
    Signals.killNode(cluster, A);
    Await.until(LIMIT, "w is down", () -> cluster.control(W).daemon().isEmpty());

    CommandRun report = regent(B, "recover");

    assertThat(report.out())
        .contains("The witness may have confirmed commits", "It last wrote WAL at 2");
    assertThat(report.failed()).contains("--gone a,w --accept-data-loss");
    assertThat(regent(B, "recover", "--gone", "a,w").failed()).contains("confirm that with");
    assertThat(regent(B, "recover", "--gone", "a", "--accept-data-loss").failed())
        .contains("confirm that with");
    assertThat(regent(B, "recover", CONFIRMED).failed()).contains("daemon is running");
  }

  @Test
  @Order(3)
  void theSurvivorServesWithItsRowsSettingsRulesAndHistory() throws SQLException {
    int timeline = Integer.parseInt(value(B, "SELECT timeline_id FROM pg_control_checkpoint()"));
    cluster.control(B).hold();
    cluster.control(B).daemon().ifPresent(Signals::kill);
    Await.until(LIMIT, "b's daemon is down", () -> cluster.control(B).daemon().isEmpty());

    assertThat(regent(B, "recover", CONFIRMED).succeeded())
        .contains(
            "b is now the only node",
            "regent invite --witness",
            "regent set-mode --mode availability");
    assertThat(regent(B, "recover", CONFIRMED).succeeded()).contains("already the only voter");
    cluster.control(B).release();

    Await.until(
        LIMIT,
        "a change of the mode",
        () -> regent(B, "set-mode", "--mode", "availability").code() == 0);
    Await.until(LIMIT, "b is writable", () -> isWritable(B));
    write(B, "INSERT INTO kept VALUES ('recovered')");
    assertThat(notes(B)).isEqualTo("before,recovered");
    assertThat(
            value(
                B, "SELECT ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::int"))
        .satisfies(
            now -> assertThat(Integer.parseInt(now)).isGreaterThan(timeline + TimelineId.UNSEEN));
    assertThat(regent(B, "settings", "show").succeeded()).contains("17MB");
    assertThat(regent(B, "hba", "show").succeeded()).contains(RULE);
    assertThat(regent(B, "history").succeeded())
        .contains("confirmed the permanent loss of a, w", "work_mem");
  }

  @Test
  @Order(4)
  void theOldMajorityReturnsAndGetsNoPrimary() throws SQLException, IOException {
    long logged = Files.size(files(A).daemonLog());

    cluster.control(A).release();
    cluster.control(W).release();

    for (NodeId node : List.of(A, W)) {
      Await.until(
          LIMIT,
          node + " has given up its vote",
          () -> log(node).contains("regent recover has replaced this cluster on b"));
    }
    write(B, "INSERT INTO kept VALUES ('returned')");
    assertThat(log(A).substring((int) logged)).doesNotContain("lease held");
    assertThat(isWritable(A)).isFalse();
    assertThat(files(A).data().resolve("PG_VERSION")).exists();
    assertThat(regent(B, "status", "--json").out()).contains("\"primary\":\"b\"");
    assertThat(regent(A, "recover").failed()).contains("no ledger");
  }

  @Test
  @Order(5)
  void theNodesCanBeAddedAgain() throws SQLException {
    add("--node", "a", "--vote");
    assertThat(regent(B, "status").out()).contains("only 2 of the 3 voters");
    add("--node", "w");

    RedundancyWatch.awaitCalm(cluster, LIMIT);
    assertThat(cluster.status().orElseThrow().voters()).containsExactlyInAnyOrder(A, B, W);

    Signals.killNode(cluster, B);

    Await.until(LIMIT, "a is writable", () -> isWritable(A));
    assertThat(notes(A)).isEqualTo("before,recovered,returned");
    assertThat(value(A, "SHOW work_mem")).isEqualTo("17MB");
  }

  /** A node can be added once the coordinator has heard from it. */
  private void add(String... options) {
    String[] dryRun =
        Stream.concat(Stream.of(options), Stream.of("--dry-run")).toArray(String[]::new);
    Await.until(LIMIT, "the node is known", () -> regent(B, "add-node", dryRun).code() == 0);
    regent(B, "add-node", options).succeeded();
  }

  private CommandRun regent(NodeId node, String command, String... arguments) {
    return CommandRun.of(files(node).configuration(), command, arguments);
  }

  private NodeFiles files(NodeId node) {
    return cluster.plan().node(node).files();
  }

  private String log(NodeId node) {
    try {
      return Files.readString(files(node).daemonLog(), StandardCharsets.ISO_8859_1);
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  private boolean isWritable(NodeId node) {
    try (Sql sql = Sql.open(endpoint(node), cluster.client(), Sql.Patience.USUAL)) {
      return sql.isTrue("SELECT NOT pg_is_in_recovery()");
    } catch (SQLException notYet) {
      return false;
    }
  }

  private String notes(NodeId node) throws SQLException {
    return value(node, "SELECT string_agg(note, ',' ORDER BY note) FROM kept");
  }

  private String value(NodeId node, String query) throws SQLException {
    try (Sql sql = Sql.open(endpoint(node), cluster.superuser(), Sql.Patience.LONG)) {
      return sql.value(query);
    }
  }

  private void write(NodeId node, String statement) throws SQLException {
    try (Sql sql = Sql.open(endpoint(node), cluster.superuser(), Sql.Patience.LONG)) {
      sql.run(statement);
    }
  }

  private Endpoint endpoint(NodeId node) {
    NodePlan plan = cluster.plan().node(node);
    return new Endpoint(plan.address(), plan.ports().postgres());
  }
}
