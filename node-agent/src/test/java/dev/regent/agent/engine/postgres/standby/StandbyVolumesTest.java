package dev.regent.agent.engine.postgres.standby;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.Programs;
import dev.regent.agent.engine.postgres.RealisticDatabase;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.TestVolumes;
import dev.regent.agent.engine.postgres.VolumeLayouts;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.layout.Versions;
import dev.regent.agent.engine.postgres.upgrade.UpgradeSurvey;
import dev.regent.agent.linux.files.TestFiles;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.message.Remedy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Rewinds and base backups of a realistic database whose parts have volumes of their own. */
@Tag("process")
@Tag("volumes")
class StandbyVolumesTest {
  private final TestVolumes volumes = new TestVolumes();
  private TestCluster cluster;
  private TestNode a;
  private TestNode b;

  /** The WAL and the tablespace are links to the top directories of their volumes. */
  @BeforeEach
  void replicate() throws Exception {
    cluster = new TestCluster("a", "b");
    a = cluster.get(0);
    b = cluster.get(1);
    a.becomeFirstPrimary();
    RealisticDatabase.on(a).build("tablespace=" + volumes.mount(a.root.resolve("cold=1")));
    b.follow(a, Remedy.NONE);
    b.must(new Job.Kill());
    VolumeLayouts.relocate(
        VolumeLayouts.tablespace(data(b)), volumes.mount(b.root.resolve("cold")));
    moveDataAndWal(b);
    b.follow(a, Remedy.NONE);
  }

  private void moveDataAndWal(TestNode node) throws IOException {
    VolumeLayouts.relocate(data(node).resolve("pg_wal"), volumes.mount(node.root.resolve("wal")));
    VolumeLayouts.relocate(data(node), volumes.mount(node.root.resolve("main")).resolve("orders"));
  }

  @AfterEach
  void stop() throws IOException {
    try (var _ = cluster;
        var _ = volumes) {
      List.of(a, b).forEach(node -> node.must(new Job.Kill()));
    }
  }

  @Test
  void aRewindKeepsTheVolumesAndLeavesOutTheSourcesCopies() throws Exception {
    diverge();
    TestFiles.makeDirectory(b.root.resolve("cold/cold.regent_restore_1"));

    a.follow(b, Remedy.REWIND);

    assertThat(a.observe().warnings().toString()).doesNotContain("rewind-failed");
    assertThat(data(a).resolve("pg_wal").toRealPath()).isEqualTo(a.root.resolve("wal"));
    assertThat(a.root.resolve("cold=1/cold.regent_restore_1")).doesNotExist();
    assertEqualContents();
  }

  @Test
  void aRewindDoesNotDeleteARestoredCopy() throws Exception {
    diverge();
    Path copy = TestFiles.makeDirectory(a.root.resolve("cold=1/cold=1.regent_restore_1"));

    a.follow(b, Remedy.REWIND);

    assertThat(copy).exists();
    assertEqualContents();
  }

  @Test
  @DisplayName("D1: replaced tablespaces and WAL are kept, and then expire with their directory")
  void baseBackupsStayOnTheNodesVolumes() throws Exception {
    Files.createDirectory(b.root.resolve("cold/lost+found"));
    b.must(reinitialization());
    assertThat(b.root.resolve("wal/archive_status")).exists();
    b.must(reinitialization());
    assertThat(names("wal")).containsOnly("wal.regent_1", "wal.regent_2");

    b.engine.expireKept(Duration.ZERO, Instant.now().plusSeconds(1));

    assertThat(names("wal")).containsOnly("wal.regent_2");
    assertThat(names("cold")).containsOnly("cold.regent_2", "lost+found");
    assertEqualContents();
  }

  @Test
  @DisplayName("D1: a copy in place frees every volume, and deletes only the server's files")
  void aCopyInPlaceStaysOnTheNodesVolumes() throws Exception {
    Files.createDirectory(b.root.resolve("cold/lost+found"));
    var follow = new Job.Follow(a.upstream(), Remedy.REWIND, true);

    b.must(new Job.Reinitialize(b.next(), follow, Optional.empty(), true));
    b.must(new Job.Reinitialize(b.next(), follow, Optional.empty(), true));

    assertThat(names("wal")).containsOnly("wal.regent_2");
    assertThat(names("cold")).containsOnly("cold.regent_2", "lost+found");
    assertEqualContents();
  }

  @Test
  void aVolumeInsideTheDataDirectoryIsRefusedBeforeAnythingChanges() throws Exception {
    Path inside = volumes.mount(data(b).toRealPath().resolve("log"));

    StandbyTest.assertRefused(b.run(reinitialization()), "mount-point");

    assertThat(b.query("SELECT status FROM pg_stat_wal_receiver")).isEqualTo("streaming");
    int major = Versions.of(Layout.of(b.settings));
    assertThat(UpgradeSurvey.of(b.engine.server(), Programs.chosen(), major, false).obstacles())
        .anyMatch(obstacle -> obstacle.startsWith(inside + " is a mount point"));
  }

  private void diverge() throws Exception {
    b.cut();
    RealisticDatabase.on(a).run("CREATE TABLE lost TABLESPACE cold AS SELECT 1");
    a.must(new Job.Kill());
    moveDataAndWal(a);
    b.promote(3);
    b.sync(SyncRule.NONE);
    b.must(new Job.Open());
    RealisticDatabase.on(b).run("CREATE TABLE later TABLESPACE cold AS SELECT 2");
  }

  private void assertEqualContents() throws Exception {
    assertThat(RealisticDatabase.on(a).changesSince(RealisticDatabase.on(b).fingerprint()))
        .isEmpty();
  }

  private Job reinitialization() {
    return new Job.Reinitialize(
        b.next(), new Job.Follow(a.upstream(), Remedy.COPY, true), Optional.empty());
  }

  private String[] names(String volume) {
    return Objects.requireNonNull(b.root.resolve(volume).toFile().list());
  }

  private static Path data(TestNode node) {
    return node.settings.dataDirectory();
  }
}
