package dev.regent.agent.tool.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.controller.http.metrics.Metrics;
import dev.regent.protocol.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the checks that read a machine's files. */
class ServerChecksTest {
  private static final String UNIT =
      "etc/systemd/system/multi-user.target.wants/postgresql.service";

  @TempDir Path root;

  @Test
  void theDistributionsOwnClusterOnTheSamePortIsNamed() throws IOException {
    cluster("15/main", "port = 5432  # (change requires restart)", "auto");
    cluster("17/main", "port = 5433", "auto");
    cluster("17/other", "#port = 5432\nport=5432", "# no\nmanual");

    List<Diagnosis> findings = ServerChecks.port(5432, root, true);

    assertThat(findings).hasSize(1);
    assertThat(findings.getFirst().level()).isEqualTo(Diagnosis.Level.BAD);
    assertThat(findings.getFirst().text())
        .contains("15/main", "5432", "systemctl disable --now postgresql");
    Files.delete(root.resolve(UNIT));
    assertThat(ServerChecks.port(5432, root, true))
        .as("what that command does")
        .extracting(Diagnosis::level)
        .containsExactly(Diagnosis.Level.OK);
  }

  @Test
  void aMachineWithoutSuchClustersIsFine() {
    assertThat(ServerChecks.port(5432, root, true))
        .extracting(Diagnosis::level)
        .containsExactly(Diagnosis.Level.OK);
  }

  @Test
  void anImageForClonesHasNoIdentity() throws IOException {
    Path file = Files.createDirectories(root.resolve("etc")).resolve("machine-id");

    assertThat(MachineChecks.identity(root).level()).isEqualTo(Diagnosis.Level.LOOK);
    Files.writeString(file, "uninitialized\n");
    assertThat(MachineChecks.identity(root).level()).isEqualTo(Diagnosis.Level.BAD);
    Files.writeString(file, "0123456789abcdef0123456789abcdef\n");
    assertThat(MachineChecks.identity(root).level()).isEqualTo(Diagnosis.Level.OK);
  }

  @Test
  void aCloneIsKnownByWhatItsNodeSays() {
    OtherNodes others =
        new OtherNodes(
            Map.of(
                new NodeId("b"),
                Metrics.machineLabel("0123"),
                new NodeId("w"),
                Metrics.machineLabel("4567")));

    assertThat(others.clones("0123").orElseThrow().text()).contains("the same as that of b");
    assertThat(others.clones("89ab")).isEmpty();
  }

  @Test
  void aDaemonIsFoundByItsLock() throws IOException {
    Path state = Files.createDirectories(root.resolve("state"));
    Path process = root.resolve("proc/42");
    Files.createDirectories(process.resolve("fd"));
    Files.writeString(process.resolve("comm"), "java\n");
    Files.createSymbolicLink(process.resolve("fd/7"), state.resolve("journal.db"));
    for (int closedMeanwhile = 9; closedMeanwhile < 99; closedMeanwhile++) {
      // Reading a plain file as a link fails, as it does for a descriptor that was just closed.
      Files.createFile(process.resolve("fd/" + closedMeanwhile));
    }

    assertThat(RunningNode.manages(state, root)).isFalse();
    Files.createSymbolicLink(process.resolve("fd/8"), state.resolve(".regent-lock"));
    assertThat(RunningNode.manages(state, root)).isTrue();
    Path link = Files.createSymbolicLink(root.resolve("link"), state);
    assertThat(RunningNode.manages(link, root)).isTrue();
    assertThat(RunningNode.manages(root.resolve("other"), root)).isFalse();
  }

  private void cluster(String name, String settings, String start) throws IOException {
    Path directory = Files.createDirectories(root.resolve("etc/postgresql").resolve(name));
    Files.writeString(directory.resolve("postgresql.conf"), settings + "\n");
    Files.writeString(directory.resolve("start.conf"), start + "\n");
    Path unit = root.resolve(UNIT);
    Files.createDirectories(unit.resolveSibling("."));
    Files.deleteIfExists(unit);
    Files.createSymbolicLink(unit, Path.of("/usr/lib/systemd/system/postgresql.service"));
  }
}
