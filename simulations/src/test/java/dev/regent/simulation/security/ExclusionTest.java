package dev.regent.simulation.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.regent.agent.linux.process.Commands;
import dev.regent.protocol.NodeId;
import dev.regent.simulation.backup.NewMachines;
import dev.regent.simulation.demo.ArchivedClasses;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.postgres.PostgresBinaries;
import dev.regent.simulation.suite.OrderedSteps;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** K6, Y5: a machine is excluded while it runs, and a rotation ends the old sessions. */
@Tag("process")
@Tag("exclusion")
@ResourceLock("real nodes")
@ExtendWith(ArchivedClasses.class)
class ExclusionTest {
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");
  private static final NodeId W = new NodeId("w");
  private static final String ELSEWHERE = "127.0.0.1";
  private static final Duration LIMIT = Duration.ofSeconds(40);
  private static final Duration TARGET = Duration.ofSeconds(5);

  private NewMachines cluster;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    assumeTrue(PostgresBinaries.isRoot(), "these tests need root");
    cluster = new NewMachines(directory);
    cluster.setUp("--database=demo");
    cluster.awaitRedundant();
  }

  @AfterEach
  void stop() throws IOException {
    if (cluster != null) {
      cluster.close();
    }
  }

  /** Without its daemon, the machine never learns of its exclusion, and its guard renews. */
  @Test
  void anExcludedPrimaryLosesItsLeaseAndItsStandby() throws Exception {
    cluster.value(A, "postgres", "SELECT lo_create(7)");
    Connection stolen = logIn(B, NewMachines.address(A));
    killDaemon(A);

    assertThat(exclude(B, A)).contains("Its connections have ended on b, w.");

    assertThat(stolen.isValid(5)).isFalse();
    assertThat(cluster.value(B, "postgres", "SHOW primary_conninfo")).isEmpty();
    awaitStatus(B, "b is the primary");
    assertThat(cluster.value(B, "postgres", "SELECT oid FROM pg_largeobject_metadata"))
        .isEqualTo("7");
    assertThatThrownBy(() -> logIn(B, NewMachines.address(A))).hasMessageContaining("rejects");
    awaitStatus(B, "the cluster has excluded a");
  }

  @Test
  void anExcludedStandbyDoesNotHoldUpTheRotation() throws Exception {
    cluster.regent("witness-wal", "disable").succeeded();
    Connection stolen = logIn(A, NewMachines.address(B));
    Connection moved = logIn(A, ELSEWHERE);

    assertThat(exclude(A, B)).contains("Its connections have ended on a, w.", "security rotate");

    assertThat(stolen.isValid(5)).isFalse();
    assertThat(moved.isValid(5)).isTrue();
    assertThat(cluster.regent("security", "list").succeeded()).containsPattern("b .* excluded");
    assertThat(cluster.regent("security", "rotate").succeeded()).doesNotContain("does not answer");
    assertThat(moved.isValid(5)).isFalse();
  }

  @Test
  void anExcludedWitnessGetsNoMoreWal() throws Exception {

    Await.until(LIMIT, "the relay", () -> !relays().isEmpty());
    List<String> before = relays();
    List<Connection> sessions = List.of(logIn(A, ELSEWHERE), logIn(B, ELSEWHERE));

    assertThat(exclude(A, W)).contains("have ended on a, b.").doesNotContain("security rotate");

    assertThat(relays()).doesNotContainAnyElementsOf(before);
    cluster.regent("security", "rotate", "--grace=0").succeeded();
    for (Connection session : sessions) {
      assertThat(session.isValid(5)).isFalse();
    }
    assertThat(cluster.value(A, "postgres", "SELECT lo_create(7)")).isEqualTo("7");
    awaitStatus(A, "a is the primary");
  }

  private String exclude(NodeId on, NodeId node) {
    long start = System.nanoTime();
    String out = cluster.regentOn(on, "security", "exclude", node.name(), "--yes").succeeded();
    Duration took = Duration.ofNanos(System.nanoTime() - start);
    System.out.printf("The exclusion of %s took %d ms.%n", node, took.toMillis());
    if (OrderedSteps.BENCHMARK) {
      assertThat(took).isLessThan(TARGET);
    }
    return out;
  }

  private void killDaemon(NodeId node) {
    var control = cluster.processes().control(node);
    control.hold();
    ProcessHandle daemon = control.daemon().flatMap(ProcessHandle::of).orElseThrow();
    daemon.destroyForcibly();
    daemon.onExit().join();
  }

  /** The limit is shorter than the time after which a primary without a daemon is revoked (G6). */
  private void awaitStatus(NodeId asked, String text) {
    Await.result(LIMIT, text, () -> cluster.statusOn(asked), run -> run.out().contains(text));
  }

  private Connection logIn(NodeId server, String from) throws IOException, SQLException {
    Properties properties = new Properties();
    properties.setProperty("user", "regent");
    properties.setProperty(
        "password",
        Files.readString(cluster.files(A).state().resolve("secrets/regent.password")).strip());
    properties.setProperty("localSocketAddress", from);
    return DriverManager.getConnection(
        "jdbc:postgresql://%s/postgres".formatted(NewMachines.address(server)), properties);
  }

  /** Returns the local ends of the established connections to the witness's store. */
  private static List<String> relays() {
    try {
      return Commands.output(
              List.of(
                  "ss", "-Htn", "state", "established", "dst", NewMachines.address(W) + ":7483"),
              LIMIT)
          .lines()
          .map(line -> line.strip().split(" +", -1)[2])
          .toList();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
