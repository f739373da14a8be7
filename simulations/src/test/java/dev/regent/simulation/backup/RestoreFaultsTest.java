package dev.regent.simulation.backup;

import static dev.regent.simulation.backup.BackedUpCluster.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.demo.ArchivedClasses;
import dev.regent.simulation.harness.control.ClusterStatus;
import dev.regent.simulation.harness.control.Scene;
import dev.regent.simulation.harness.control.Signals;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.postgres.Server;
import dev.regent.simulation.suite.Slice;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Kills each node of a real cluster right after each step of a restore (B1 to B5). Whether the next
 * step still happens is left to chance, and the assertions hold either way.
 */
@Tag("process")
@Tag("restore-faults")
@ResourceLock("real nodes")
@ExtendWith(ArchivedClasses.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RestoreFaultsTest {
  private static final String ROWS = "SELECT string_agg(name, ' ' ORDER BY name) FROM marks";
  private static final List<String> BEFORE_ACCEPTING = List.of("restore-ordered", "restore-ready");
  private static final List<String> AFTER_ACCEPTING =
      List.of("restore-accepted", "restore-switch-started", "primary-granted", "promoted");

  private BackedUpCluster cluster;
  private RestoreClient client;

  /** The roles when the restore begins. The copy is on the standby. */
  enum Victim {
    PRIMARY,
    STANDBY,
    WITNESS;

    NodeId in(Scene scene) {
      return switch (this) {
        case PRIMARY -> scene.primary().node();
        case STANDBY -> scene.standby().node();
        case WITNESS -> scene.witness();
      };
    }
  }

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    cluster = BackedUpCluster.start(directory);
    client = new RestoreClient(cluster);
    cluster.run("CREATE TABLE marks (name text)");
  }

  @AfterAll
  void stop() throws IOException {
    if (cluster != null) {
      cluster.close();
    }
  }

  static List<Arguments> deaths() {
    return Slice.of(
        Stream.concat(BEFORE_ACCEPTING.stream(), AFTER_ACCEPTING.stream())
            .flatMap(step -> Stream.of(Victim.values()).map(victim -> Arguments.of(step, victim)))
            .toList());
  }

  @ParameterizedTest
  @MethodSource("deaths")
  void oneWholeHistoryIsLeft(String step, Victim role) throws Exception {
    cluster.awaitRedundant();
    Scene scene = Scene.of(cluster.cluster());
    NodeId victim = role.in(scene);
    cluster.run("TRUNCATE marks; INSERT INTO marks VALUES ('before')");
    String target = client.now();
    cluster.run("INSERT INTO marks VALUES ('mistake')");
    if (AFTER_ACCEPTING.contains(step)) {
      client.restore("--to", target);
    }

    String before = newest(scene.witness(), step);
    if (AFTER_ACCEPTING.contains(step)) {
      client.restore("--accept", "--accept-data-loss", "--no-wait");
    } else {
      client.restore("--to", target, "--no-wait");
    }
    Await.until(
        LIMIT, step, () -> !newest(scene.witness(), step).matches("|" + Pattern.quote(before)));
    Signals.killNode(cluster.cluster(), victim);

    awaitOutcomeWithout(victim, role, step);
    cluster.cluster().control(victim).release();
    Await.until(LIMIT, "it has ended", () -> client.status("stage").matches("-|ready|failed"));
    cluster.awaitRedundant();
    verify(role, step);
  }

  /** Only the restored primary is waited for, until a standby has followed it. */
  private void awaitOutcomeWithout(NodeId victim, Victim role, String step) {
    Await.until(
        LIMIT,
        "a primary serves without " + victim,
        () -> {
          String stage = client.status("stage");
          boolean isDecided =
              BEFORE_ACCEPTING.contains(step) || stage.matches("-|failed|abandoned");
          boolean serves =
              cluster.cluster().status().flatMap(ClusterStatus::primary).stream()
                  .anyMatch(primary -> !primary.equals(victim));
          return isDecided && (serves || (role == Victim.STANDBY && stage.equals("-")));
        });
  }

  private void verify(Victim role, String step) {
    String stage = client.status("stage");
    if (AFTER_ACCEPTING.contains(step) && role != Victim.STANDBY) {
      assertThat(stage).as("the restore is complete: %s", client.status("text")).isEqualTo("-");
    }
    assertThat(client.everywhere(ROWS, stage.equals("-") ? "before" : "before mistake"))
        .as("every node has the history of the stage %s", stage)
        .isTrue();
    assertThat(cluster.cluster().servers())
        .map(Server::endpoint)
        .filteredOn(server -> client.answers(server, "SELECT pg_is_in_recovery()", "f"))
        .hasSize(1);
    if (stage.equals("ready")) {
      Await.until(LIMIT, "the copy", () -> client.tryInCopy(ROWS).orElse("").equals("before"));
    }
    if (!stage.equals("-")) {
      client.restore("--discard");
    }
  }

  /** Returns the revision of the newest such event, or an empty text. */
  private String newest(NodeId node, String event) {
    return cluster.cluster().history(node).reversed().stream()
        .map(line -> line.split(" ", -1))
        .filter(words -> words[2].equals(event))
        .map(words -> words[1])
        .findFirst()
        .orElse("");
  }
}
