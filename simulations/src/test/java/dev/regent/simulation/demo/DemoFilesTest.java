package dev.regent.simulation.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.config.load.ConfigLoader;
import dev.regent.config.load.LoadResult;
import dev.regent.config.settings.ClusterSettings;
import dev.regent.config.settings.DatabaseSettings;
import dev.regent.config.settings.NodeRole;
import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.cluster.ClusterDirectory;
import dev.regent.simulation.harness.cluster.ClusterFiles;
import dev.regent.simulation.harness.cluster.ClusterPlan;
import dev.regent.simulation.harness.cluster.DaemonCommand;
import dev.regent.simulation.harness.cluster.LocalCluster;
import dev.regent.simulation.harness.cluster.NodePlan;
import dev.regent.simulation.harness.postgres.PostgresBinaries;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DemoFilesTest {
  @TempDir Path directory;

  @Test
  void everyNodesFileIsReadByRegentItself() throws IOException {
    ClusterPlan plan = plan();
    new ClusterFiles(plan).write();
    for (NodePlan node : plan.nodes()) {
      LoadResult result = ConfigLoader.load(node.files().configuration());
      assertThat(result).isInstanceOf(LoadResult.Loaded.class);
      LoadResult.Loaded loaded = (LoadResult.Loaded) result;
      assertThat(loaded.local().self()).isEqualTo(node.id());
      assertThat(loaded.cluster().node(node.id()).orElseThrow().role())
          .isEqualTo(node.witness() ? NodeRole.WITNESS : NodeRole.DATA);
      assertThat(loaded.local().postgres()).hasSize(node.witness() ? 0 : 1);
    }
  }

  @Test
  void aDirectoryWithOtherFilesIsNotTakenOverByKeep() throws IOException {
    ClusterPlan plan = plan();
    Path mine =
        Files.writeString(Files.createDirectories(plan.root()).resolve("notes.txt"), "mine");

    try (LocalCluster cluster = new LocalCluster(plan, _ -> {})) {
      assertThatThrownBy(() -> cluster.start(true, DaemonCommand.own(Optional.empty())))
          .hasMessageContaining("does not contain a demo");
    }
    assertThat(plan.root()).isDirectoryNotContaining(entry -> !entry.equals(mine));
  }

  @Test
  void aSpareNodeNamesItselfAndTheOthersDoNot() throws IOException {
    ClusterPlan all = plan();
    NodeId spare = new NodeId("c");
    NodePlan like = all.nodes().getFirst();
    NodePlan node =
        new NodePlan(
            spare, false, "127.0.0.14", like.ports(), all.place().files("c"), like.network());
    ClusterPlan plan =
        with(all, Stream.concat(all.nodes().stream(), Stream.of(node)).toList(), List.of(spare));
    new ClusterFiles(plan).write();
    assertThat(database(plan, "a").nodes()).doesNotContain(spare);
    DatabaseSettings own = database(plan, "c");
    assertThat(own.dataNode(spare)).isPresent();
    assertThat(own.isVoter(spare)).isFalse();
    assertThat(own.voters()).isEqualTo(database(plan, "a").voters());
  }

  @Test
  @Tag("process")
  void aSecuredClusterNamesTheKeyOfEachNode() throws IOException {
    ClusterPlan open = plan();
    ClusterPlan plan =
        with(open, open.nodes().stream().map(DemoFilesTest::asOnAHost).toList(), List.of())
            .withKeys();
    new ClusterFiles(plan).write();
    Path file = plan.node(new NodeId("w")).files().configuration();
    LoadResult result = ConfigLoader.load(file);
    assertThat(result).isInstanceOf(LoadResult.Loaded.class);
    ClusterSettings cluster = ((LoadResult.Loaded) result).cluster();
    assertThat(cluster.security().orElseThrow().keys()).hasSize(3);
    assertThat(plan.urls().getFirst()).hasToString("https://127.0.0.11:7481");
  }

  private static DatabaseSettings database(ClusterPlan plan, String node) {
    Path file = plan.node(new NodeId(node)).files().configuration();
    return ((LoadResult.Loaded) ConfigLoader.load(file)).cluster().databases().getFirst();
  }

  @Test
  void passwordsAreRandomAndNobodyElsesToRead() throws IOException {
    ClusterPlan plan = plan();
    new ClusterFiles(plan).write();
    Path file = plan.secrets().resolve("regent.password");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
    assertThat(Files.readString(file).strip()).hasSize(36);
    assertThat(Files.readString(plan.pgpass())).startsWith("*:*:*:app:");
  }

  @Test
  void whatIsNoDemoIsNotDeleted() throws IOException {
    ClusterPlan plan = plan();
    Files.createDirectories(plan.root());
    Files.writeString(plan.root().resolve("precious"), "");
    assertThatThrownBy(() -> new ClusterFiles(plan).clear())
        .hasMessageContaining("choose another --dir");
    assertThat(plan.root().resolve("precious")).exists();
  }

  @Test
  void theConnectionNamesEachServer() {
    assertThat(plan().connection())
        .contains("host=127.0.0.11,127.0.0.12 ", "target_session_attrs=read-write");
  }

  /**
   * Only nodes on their own hosts are secured. On one host, the next free port may be the HTTPS
   * port.
   */
  private static NodePlan asOnAHost(NodePlan node) {
    NodePlan.Ports usual = new NodePlan.Ports(7480, 7400, 5432);
    return new NodePlan(
        node.id(), node.witness(), node.address(), usual, node.files(), node.network());
  }

  static ClusterPlan with(ClusterPlan plan, List<NodePlan> nodes, List<NodeId> spares) {
    return new ClusterPlan(
        plan.place(),
        plan.programs(),
        plan.terms(),
        plan.vip(),
        nodes,
        plan.settings(),
        plan.clients(),
        plan.pgbouncers(),
        plan.secured(),
        spares);
  }

  private ClusterPlan plan() {
    DemoOptions options =
        new DemoOptions(
            DemoOptions.Mode.DRILL,
            "fast",
            Optional.empty(),
            false,
            Optional.empty(),
            List.of(),
            1,
            "none",
            Optional.empty());
    return new DemoPlanner(
            options, new PostgresBinaries(Path.of("/usr/bin"), "postgres"), line -> {})
        .plan(new ClusterDirectory(directory.resolve("demo"), DemoPlanner.NODES));
  }
}
