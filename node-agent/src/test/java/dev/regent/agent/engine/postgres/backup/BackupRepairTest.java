package dev.regent.agent.engine.postgres.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.JobResult;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.TestVolumes;
import dev.regent.agent.engine.postgres.VolumeLayouts;
import dev.regent.agent.engine.postgres.archive.ArchiveGate;
import dev.regent.agent.engine.postgres.archive.RestoreCommand;
import dev.regent.protocol.backup.BackupType;
import dev.regent.protocol.message.Remedy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A standby has fallen behind the primary's WAL, and its volume has no room for a second copy. */
@Tag("process")
@Tag("backup-storage")
class BackupRepairTest {
  private static final String UNCHANGED = "base/1/1255";

  @RegisterExtension final ArchivingPair pair = new ArchivingPair();
  private final TestVolumes volumes = new TestVolumes();
  private TestNode b;
  private Path repository;
  private Path data;

  /** The standby's WAL and its tablespace are links to the top directories of their volumes. */
  @BeforeEach
  void fallBehind() throws Exception {
    b = pair.b;
    data = b.settings.dataDirectory();
    repository = pair.directory("repository");
    pair.startEmpty(repository, "");
    pair.run("CREATE TABLESPACE cold LOCATION '%s'".formatted(pair.directory("cold")));
    pair.run("CREATE TABLE cold TABLESPACE cold AS SELECT 1 AS n");
    b.follow(pair.a, Remedy.NONE);
    b.must(new Job.Kill());
    VolumeLayouts.relocate(VolumeLayouts.tablespace(data), volumes.mount(b.root.resolve("cold")));
    VolumeLayouts.relocate(data.resolve("pg_wal"), volumes.mount(b.root.resolve("wal")));
    Path main = volumes.mount(b.root.resolve("main"));
    VolumeLayouts.relocate(data, main.resolve("orders"));
    volumes.leaveFree(main, 10 << 20);
    pair.run("INSERT INTO cold VALUES (2)");
    pair.tool.backup(BackupType.FULL, ArchivingPair.RETENTION, _ -> {});
    pair.run("INSERT INTO cold VALUES (3)");
    pair.flush();
    pair.leaveStandbyBehind();
  }

  @AfterEach
  void stop() throws IOException {
    try (var _ = volumes) {
      b.must(new Job.Kill());
    }
  }

  @Test
  @DisplayName("D1, S2: a repair that fails halfway leaves no candidate, and is continued")
  void aRepairIsContinued() throws Exception {
    Files.writeString(data.resolve("pg_ident.conf"), "# newer\n", StandardOpenOption.APPEND);
    Path other = Files.createFile(b.root.resolve("wal/other"));
    Object inode = Files.getAttribute(data.resolve(UNCHANGED), "unix:ino");
    List<Path> hidden = renameBundles("", ".hidden");

    assertThat(failure(Remedy.REWIND)).contains("the repair from the backups failed", "bundle");
    b.restartEngine();
    assertThat(b.observe().directoryIntact()).isFalse();
    assertThat(b.run(new Job.Start())).isInstanceOf(JobResult.Failed.class);

    assertThat(renameBundles(".hidden", "")).hasSameSizeAs(hidden);
    b.follow(pair.a, Remedy.REWIND);

    assertFollows();
    assertThat(Files.getAttribute(data.resolve(UNCHANGED), "unix:ino")).isEqualTo(inode);
    assertThat(data.resolve("pg_ident.conf")).content().contains("# newer");
    assertThat(data.resolve("pg_wal").toRealPath()).isEqualTo(b.root.resolve("wal"));
    assertThat(VolumeLayouts.tablespace(data).toRealPath()).isEqualTo(b.root.resolve("cold"));
    assertThat(other).exists();
  }

  @Test
  void aRepositoryThatKeepsFailingGivesWayToThePrimary() throws Exception {
    renameBundles("", ".hidden");
    failure(Remedy.REWIND);
    failure(Remedy.REWIND);

    b.follow(pair.a, Remedy.REWIND);

    assertFollows();
    assertThat(data.resolve("pg_wal").toRealPath()).hasParent(b.root.resolve("wal"));
  }

  @Test
  void aGapThatAppearsDuringTheRepairGivesWayToThePrimary() throws Exception {
    // The archive lists this segment, but cannot deliver it.
    Files.write(lastSegment(), new byte[] {1});

    b.follow(pair.a, Remedy.REWIND);

    assertFollows();
  }

  @Test
  @DisplayName("D1, S2: neither a member of S nor a node without a good backup is overwritten")
  void nothingIsOverwrittenWithoutAGoodBackup() throws Exception {
    assertThat(failure(Remedy.COPY)).contains("availability mode");

    Files.delete(lastSegment());
    assertThat(failure(Remedy.REWIND)).contains("regent reinit --node b --in-place");

    assertThat(b.observe().directoryIntact()).isTrue();
  }

  @Test
  @DisplayName(
      "D1: a standby with commits of its own is not overwritten without an operator's command")
  void aDivergedStandbyIsNotOverwritten() throws Exception {
    // The volume does not even have room for the WAL that a rewind would have to save.
    b.must(new Job.Start());
    b.promote(3);
    b.must(new Job.Kill());

    assertThat(failure(Remedy.REWIND)).contains("--in-place");

    assertThat(data.resolve("global/pg_control")).exists();
  }

  @Test
  @DisplayName("D1: a newer backup of an abandoned timeline is skipped")
  void aBackupOfAnAbandonedTimelineIsNotUsed() throws Exception {
    Object inode = Files.getAttribute(data.resolve(UNCHANGED), "unix:ino");
    Path primary = pair.a.settings.dataDirectory();
    Path snapshot = primary.resolveSibling("snapshot");
    pair.a.must(new Job.Kill());
    ProcessBuilder copy = new ProcessBuilder("cp", "-a", primary.toString(), snapshot.toString());
    assertThat(copy.start().waitFor()).isZero();
    restartPrimary(3);
    pair.run("CREATE TABLE abandoned ()");
    pair.tool.backup(BackupType.FULL, ArchivingPair.RETENTION, _ -> {});
    pair.a.must(new Job.Kill());
    Files.move(primary, primary.resolveSibling("abandoned"));
    Files.move(snapshot, primary);
    restartPrimary(4);
    pair.flush();

    b.follow(pair.a, Remedy.REWIND);

    assertFollows();
    assertThat(b.query("SELECT to_regclass('abandoned') IS NULL")).isEqualTo("t");
    assertThat(Files.getAttribute(data.resolve(UNCHANGED), "unix:ino")).isEqualTo(inode);
  }

  @Test
  @DisplayName("D1, S2: a repair outlasts the loss of the primary, and then a full volume")
  void aRepairWaitsForThePrimaryAndForRoom() throws Exception {
    Object inode = Files.getAttribute(data.resolve(UNCHANGED), "unix:ino");
    renameBundles("", ".hidden");
    failure(Remedy.REWIND);
    renameBundles(".hidden", "");
    Job follow = new Job.Follow(pair.a.upstream(), Remedy.REWIND, true);
    pair.a.must(new Job.Kill());
    assertThat(b.run(follow)).isInstanceOf(JobResult.Failed.class);
    assertThat(b.run(new Job.Start())).isInstanceOf(JobResult.Failed.class);
    restartPrimary(3);
    pair.flush();

    volumes.leaveFree(b.root.resolve("main"), 0);
    for (int attempt = 0; attempt < 3; attempt++) {
      assertThat(failure(Remedy.REWIND)).contains("free some space, or enlarge the volume");
    }
    assertThat(b.observe().directoryIntact()).isFalse();

    volumes.leaveFree(b.root.resolve("main"), 10 << 20);
    b.follow(pair.a, Remedy.REWIND);
    assertFollows();
    assertThat(Files.getAttribute(data.resolve(UNCHANGED), "unix:ino")).isEqualTo(inode);
  }

  private void restartPrimary(int timeline) {
    pair.a.must(new Job.Start());
    ArchivingPair.lead(pair.a, timeline);
  }

  private void assertFollows() throws Exception {
    assertThat(b.observe().directoryIntact()).isTrue();
    assertThat(b.query("SELECT sum(n) FROM cold")).isEqualTo("6");
    assertThat(b.query(RestoreCommand.CONFIGURED)).isEmpty();
    assertThat(new ArchiveGate(b.engine.server()).setting()).as("the gate is closed").isEmpty();
  }

  private String failure(Remedy remedy) {
    JobResult result = b.run(new Job.Follow(pair.a.upstream(), remedy, true));
    assertThat(result).isInstanceOf(JobResult.Failed.class);
    return ((JobResult.Failed) result).message();
  }

  private Path lastSegment() throws IOException {
    return stored(".*/[0-9A-F]{24}-.*").getLast();
  }

  private List<Path> renameBundles(String suffix, String next) throws IOException {
    List<Path> found = stored(".*/bundle" + suffix);
    for (Path bundle : found) {
      Files.move(bundle, bundle.resolveSibling("bundle" + next));
    }
    return found;
  }

  private List<Path> stored(String pattern) throws IOException {
    try (Stream<Path> all = Files.walk(repository)) {
      return all.filter(path -> path.toString().matches(pattern)).sorted().toList();
    }
  }
}
