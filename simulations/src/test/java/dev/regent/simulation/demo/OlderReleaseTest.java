package dev.regent.simulation.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.cluster.ClusterFiles;
import dev.regent.simulation.harness.cluster.ClusterPlan;
import dev.regent.simulation.harness.cluster.DaemonCommand;
import dev.regent.simulation.harness.cluster.LocalCluster;
import dev.regent.simulation.harness.control.ClusterStatus;
import dev.regent.simulation.harness.control.CommandAnswer;
import dev.regent.simulation.harness.control.Signals;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.Shell;
import dev.regent.simulation.harness.postgres.Server;
import dev.regent.simulation.harness.postgres.Sql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** A5 on real servers. Each node's binaries are behind a link, which stands for its package. */
@Tag("data-health")
@ResourceLock("real nodes")
@ExtendWith(ArchivedClasses.class)
class OlderReleaseTest {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");
  private static final String OLDER = "17.6";
  private static final String NEWER = "17";

  @Test
  void aStandbyWithAnOlderReleaseIsTheLastResort(@TempDir Path directory) throws Exception {
    ClusterPlan plan = DemoClusterTest.availabilityPlan(directory);
    try (LocalCluster cluster = new LocalCluster(plan, _ -> {})) {
      start(cluster);
      String newer = query(cluster, A, "SELECT split_part(version(), ' ', 2)");
      awaitStatus(cluster, "standby runs PostgreSQL " + OLDER, "writes with " + newer);

      CommandAnswer answer = cluster.switchover(B);
      assertThat(answer.isAccepted()).isFalse();
      assertThat(answer.text()).contains("older release", "regent failover --target b");

      Signals.killPostmaster(server(cluster, A));
      Await.until(
          LIMIT, "a restart", () -> cluster.history(B).toString().contains("restart-planned"));
      awaitRedundantUnder(cluster, A);

      updateTheStandbyAndSwitchOver(cluster, newer);
      failOverAfterAPowerFailure(cluster, newer);
    } finally {
      new ClusterFiles(plan).clear();
    }
  }

  /** Node a is left with the older release, as a node that a rolling update has not reached. */
  private static void updateTheStandbyAndSwitchOver(LocalCluster cluster, String newer)
      throws IOException, SQLException {
    install(cluster, B, NEWER);
    install(cluster, A, OLDER);
    awaitStatus(cluster, "It has %s installed".formatted(newer));

    Shell.Result restart = regent(cluster, "restart");

    assertThat(restart.code()).as(restart.output()).isZero();
    awaitRedundantUnder(cluster, B);
    assertThat(query(cluster, B, "SHOW server_version")).startsWith(newer);
    awaitStatus(cluster, "standby runs PostgreSQL " + OLDER);
  }

  private static void failOverAfterAPowerFailure(LocalCluster cluster, String newer)
      throws SQLException {
    query(cluster, B, "SELECT lo_create(4711)");
    Signals.killNode(cluster, A);
    Signals.killNode(cluster, B);
    cluster.control(A).release();

    awaitStatus(cluster, "primary runs PostgreSQL " + OLDER, newer + " has written");
    assertThat(query(cluster, A, "SELECT oid FROM pg_largeobject_metadata")).isEqualTo("4711");
  }

  private static void start(LocalCluster cluster) throws IOException {
    new ClusterFiles(cluster.plan()).write();
    install(cluster, A, NEWER);
    install(cluster, B, OLDER);
    for (NodeId node : List.of(A, B)) {
      Path file = cluster.plan().node(node).files().configuration();
      String usual = cluster.programs().directory().toString();
      Files.writeString(
          file, Files.readString(file).replace(usual, link(cluster, node).toString()));
    }
    cluster.startNodes(_ -> DaemonCommand.own(Optional.empty()));
    cluster.awaitReady();
    awaitRedundantUnder(cluster, A);
  }

  private static void install(LocalCluster cluster, NodeId node, String version)
      throws IOException {
    String fetched =
        System.getenv().getOrDefault("REGENT_POSTGRESQL_ROOTS", "/var/cache/regent/postgresql");
    Optional<Path> binaries =
        Stream.of("/usr/lib/postgresql", fetched)
            .map(root -> Path.of(root, version, "bin"))
            .filter(bin -> Files.isExecutable(bin.resolve("postgres")))
            .findFirst();
    assumeTrue(binaries.isPresent(), "run .ci/postgresql " + version);
    Files.deleteIfExists(link(cluster, node));
    Files.createSymbolicLink(link(cluster, node), binaries.orElseThrow());
  }

  private static Path link(LocalCluster cluster, NodeId node) {
    return cluster.plan().node(node).files().configuration().resolveSibling("bin-" + node);
  }

  private static void awaitStatus(LocalCluster cluster, String... texts) {
    Await.until(
        LIMIT,
        "a status with " + List.of(texts),
        () -> {
          String status = regent(cluster, "status").output().replaceAll("\\s+", " ");
          return Stream.of(texts).allMatch(status::contains);
        });
  }

  private static void awaitRedundantUnder(LocalCluster cluster, NodeId primary) {
    Await.until(
        LIMIT,
        "a redundant cluster under " + primary,
        () ->
            cluster
                .status()
                .filter(ClusterStatus::redundant)
                .flatMap(ClusterStatus::primary)
                .equals(Optional.of(primary)));
  }

  private static Shell.Result regent(LocalCluster cluster, String command) {
    List<String> line =
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-cp",
            DaemonCommand.own(Optional.empty()).classPath(),
            "dev.regent.agent.cli.Main",
            command,
            "--url",
            cluster.plan().node(new NodeId("w")).http().toString());
    return Shell.attempt("regent " + command, line, "", LIMIT);
  }

  private static String query(LocalCluster cluster, NodeId node, String statement)
      throws SQLException {
    try (Sql sql =
        Sql.open(server(cluster, node).endpoint(), cluster.superuser(), Sql.Patience.LONG)) {
      return sql.value(statement);
    }
  }

  private static Server server(LocalCluster cluster, NodeId node) {
    return cluster.servers().stream()
        .filter(one -> one.node().equals(node))
        .findAny()
        .orElseThrow();
  }
}
