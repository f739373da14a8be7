package dev.regent.agent.engine.postgres.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.RealisticDatabase;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.TestVolumes;
import dev.regent.agent.engine.postgres.VolumeLayouts;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.layout.LinkedDirectories;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.linux.files.TestFiles;
import dev.regent.protocol.NodeTask;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.restore.Restore;
import dev.regent.protocol.restore.RestorePoint;
import dev.regent.protocol.restore.RestoreTarget;
import dev.regent.protocol.restore.TablespaceMap;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Restores of a realistic database whose parts have volumes of their own. */
@Tag("process")
@Tag("volumes")
class RestoreVolumesTest {
  private static final RestoreTarget TARGET = new RestoreTarget.Name("good");

  @RegisterExtension final BackedUpServer server = new BackedUpServer();
  private final TestVolumes volumes = new TestVolumes();
  private TestNode node;
  private Set<String> contents;

  @BeforeEach
  void backUp() throws Exception {
    node = server.node;
    node.must(new Job.Kill());
    Path data = node.settings.dataDirectory();
    VolumeLayouts.relocate(data.resolve("pg_wal"), volumes.mount(node.root.resolve("wal")));
    server.lead(3);
    RealisticDatabase.on(node).build("tablespace=" + volumes.mount(node.root.resolve("cold")));
    server.backUp();
    server.run("CREATE TABLE far TABLESPACE cold AS SELECT 7 AS id");
    contents = RealisticDatabase.on(node).fingerprint();
    server.run("SELECT pg_create_restore_point('good')", "DROP TABLE far");
    server.archive();
  }

  @AfterEach
  void unmount() throws IOException {
    volumes.close();
  }

  @Test
  void aMappedCopyBecomesTheLiveDatabaseAndTheReplacedPartsExpire() throws Exception {
    server.restore(TARGET);
    assertThat(node.root.resolve("cold/cold.regent_restore_1")).isNotEmptyDirectory();
    Path spare = volumes.mount(node.root.resolve("spare disk"));
    assertRefused("warm", spare, "no tablespace \"warm\" (it has cold)");
    assertRefused("cold", spare.resolve("missing"), "is not a directory on a");
    assertRefused("cold", node.settings.dataDirectory(), "that Regent replaces");
    server.copy.mapTablespaces(new TablespaceMap("cold=" + spare));

    RestoreSwap swap = accept(server.restore(TARGET));
    node.must(new Job.RestoreStep(node.next(), NodeTask.Kind.USE_RESTORE));
    server.lead(5);
    swap.tidy();
    node.engine.expireKept(Duration.ZERO, Instant.now().plusSeconds(1));

    assertThat(VolumeLayouts.tablespace(node.settings.dataDirectory())).startsWith(spare);
    assertThat(node.root.resolve("cold")).isEmptyDirectory();
    assertThat(node.root.resolve("wal").toFile().list()).containsOnly("wal.regent_restore_1");
    assertThat(RealisticDatabase.on(node).changesSince(contents)).isEmpty();
  }

  @Test
  @DisplayName("B4: a restore that is refused or undone leaves the database and no files behind")
  void anAbandonedRestoreLeavesNothingBehind() throws Exception {
    Set<String> live = RealisticDatabase.on(node).fingerprint();
    RestorePoint point = server.restore(TARGET);
    try (TestVolumes inside = new TestVolumes()) {
      inside.mount(node.settings.dataDirectory().resolve("log"));
      assertThatThrownBy(() -> accept(point)).hasMessageContaining("log is a mount point");
    }
    RestoreSwap swap = accept(point);
    // After a failover, a prepared copy moves on to another timeline.
    accept(point, 6);
    node.must(new Job.RestoreStep(node.next(), NodeTask.Kind.USE_RESTORE));

    node.must(new Job.RestoreStep(node.next(), NodeTask.Kind.UNDO_RESTORE));
    swap.tidy();
    server.lead(7);

    assertThat(new LinkedDirectories(Layout.of(node.settings)).nested()).isEmpty();
    assertThat(RealisticDatabase.on(node).changesSince(live)).isEmpty();
  }

  /** This is how {@code regent setup --from-backup} restores, here onto a volume of root's. */
  @Test
  void aNewMachineTakesTheTablespaceWithOrWithoutAMapping() throws Exception {
    Path main = TestFiles.chmod(volumes.mount(node.root.resolve("new")), "rwxr-xr-x");
    Files.setAttribute(main, "unix:uid", 0);
    Path spare = volumes.mount(node.root.resolve("spare"));
    ServerContext machine =
        ServerContext.withoutGuard(
            node.settings.at(
                main.resolve("orders"), node.root.resolve("run2"), TestCluster.free().port()));
    RestoredCopy copy = RestoredCopy.beside(machine, "from_backup", server.tool);
    try {
      for (Path expected : List.of(main, spare)) {
        copy.restore(TARGET, Optional.empty());
        assertThat(VolumeLayouts.tablespace(copy.server().layout().data())).startsWith(expected);
        assertThat(copy.sql().rows("SELECT id FROM public.far")).containsExactly(List.of("7"));
        copy.mapTablespaces(new TablespaceMap("cold=" + spare));
      }
    } finally {
      copy.discard();
    }
    assertThat(spare).isEmptyDirectory();
    assertThat(main).isEmptyDirectory();
  }

  private void assertRefused(String name, Path directory, String why) {
    server.copy.mapTablespaces(new TablespaceMap(name + "=" + directory));
    assertThatThrownBy(() -> server.restore(TARGET)).hasMessageContaining(why);
    assertThat(server.copy.isRunning()).isTrue();
  }

  private RestoreSwap accept(RestorePoint point) throws Exception {
    return accept(point, 4);
  }

  private RestoreSwap accept(RestorePoint point, int timeline) throws Exception {
    var stage = new Restore.Accepted(point, new TimelineId(timeline), "ann");
    var restore =
        new Restore(
            node.next(), node.id, TARGET, new TimelineId(3), stage, node.next(), Optional.empty());
    RestoreSwap swap = new RestoreSwap(node.engine.server());
    swap.prepare(server.copy, restore, stage);
    return swap;
  }
}
