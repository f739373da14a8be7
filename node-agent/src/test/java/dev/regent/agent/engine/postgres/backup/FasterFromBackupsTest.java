package dev.regent.agent.engine.postgres.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.JobResult;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.VolumeLayouts;
import dev.regent.agent.engine.postgres.archive.ArchiveGate;
import dev.regent.agent.engine.postgres.archive.RestoreCommand;
import dev.regent.agent.linux.files.TestFiles;
import dev.regent.protocol.backup.BackupType;
import dev.regent.protocol.message.Remedy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A node needs a copy and has room for it. The database has 160 MB, or ten WAL segments. */
@Tag("process")
@Tag("backup-storage")
class FasterFromBackupsTest {
  @RegisterExtension final ArchivingPair pair = new ArchivingPair();
  private TestNode b;
  private Path data;
  private Path primary;
  private Path repository;
  private Path table;

  @BeforeEach
  void load() throws Exception {
    b = pair.b;
    data = b.settings.dataDirectory();
    primary = pair.a.settings.dataDirectory();
    repository = pair.directory("repository");
    pair.startEmpty(repository, "");
    pair.run("CREATE TABLESPACE cold LOCATION '%s'".formatted(pair.directory("cold")));
    pair.run("CREATE TABLE cold TABLESPACE cold AS SELECT 1 AS n");
    pair.run("CREATE TABLE big WITH (fillfactor = 10) AS SELECT generate_series(1, 400000)");
    table = data.resolve(pair.a.query("SELECT pg_relation_filepath('big')"));
  }

  @Test
  void aNewNodeStartsFromTheBackupsAndContinuesAfterARestart() throws Exception {
    Path outdated = TestFiles.give(Files.createFile(primary.resolve("outdated.conf")));
    backUp();
    Files.delete(outdated);
    Files.writeString(primary.resolve("pg_hba.conf"), "# newer\n", StandardOpenOption.APPEND);
    // A copy of the primary would fail.
    Files.setPosixFilePermissions(Files.createFile(primary.resolve("base/1/closed")), Set.of());
    Path bundles = bundles();
    Path hidden = Files.move(bundles, repository.resolve("hidden"));
    assertThat(b.run(new Job.Follow(pair.a.upstream(), Remedy.NONE, true)))
        .isInstanceOf(JobResult.Failed.class);
    Object written = Files.getAttribute(table, "unix:ino");
    b.restartEngine();
    assertThat(b.observe().directoryIntact()).isFalse();
    assertThat(b.run(new Job.Start())).isInstanceOf(JobResult.Failed.class);

    Files.move(hidden, bundles);
    b.follow(pair.a, Remedy.NONE);

    assertFollows();
    assertThat(Files.getAttribute(table, "unix:ino")).isEqualTo(written);
    assertThat(data.resolve("pg_hba.conf")).content().contains("# newer");
    assertThat(data.resolve("outdated.conf")).doesNotExist();
    assertThat(VolumeLayouts.tablespace(data).toRealPath())
        .isNotEqualTo(VolumeLayouts.tablespace(primary).toRealPath());
  }

  @Test
  void aStandbyIsRepairedUnlessTheWalSinceTheBackupTakesLonger() throws Exception {
    Path kept = data.resolveSibling("data.regent_kept");
    b.follow(pair.a, Remedy.NONE);
    b.must(new Job.Kill());
    backUp();
    pair.leaveStandbyBehind();
    b.follow(pair.a, Remedy.REWIND);
    assertFollows();
    assertThat(kept).doesNotExist();

    b.must(new Job.Kill());
    for (int segment = 0; segment < 3; segment++) {
      pair.flush();
    }
    pair.leaveStandbyBehind();
    b.follow(pair.a, Remedy.REWIND);
    assertFollows();
    assertThat(kept).exists();
  }

  private void backUp() throws Exception {
    pair.tool.backup(BackupType.FULL, ArchivingPair.RETENTION, _ -> {});
    pair.run("INSERT INTO cold VALUES (2)");
  }

  private void assertFollows() throws Exception {
    assertThat(b.observe().directoryIntact()).isTrue();
    assertThat(b.query("SELECT sum(n) + (SELECT count(*) FROM big) FROM cold")).isEqualTo("400003");
    assertThat(b.query(RestoreCommand.CONFIGURED)).isEmpty();
    assertThat(new ArchiveGate(b.engine.server()).setting()).as("the gate is closed").isEmpty();
  }

  private Path bundles() throws IOException {
    try (Stream<Path> all = Files.walk(repository)) {
      return all.filter(path -> path.endsWith("bundle")).findAny().orElseThrow();
    }
  }
}
