package dev.regent.agent.engine.postgres.standby;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.JobResult;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.engine.postgres.server.RegentSettings;
import dev.regent.agent.linux.files.TestFiles;
import dev.regent.config.settings.local.CopyTransfer;
import dev.regent.protocol.Revision;
import dev.regent.protocol.message.Remedy;
import dev.regent.protocol.report.PostgresView;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("process")
class BaseBackupTest {
  @Test
  void whatAnInterruptedCopyLeftTakesNoSpaceFromTheNext() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      a.becomeFirstPrimary();
      a.insert(1);
      Path left = b.root.resolve("data.regent_new/base");
      TestFiles.makeDirectory(b.root.resolve("data.regent_new"));
      TestFiles.makeDirectory(left);
      Path large = a.settings.dataDirectory().resolve("base/large");
      makeLargerThan(large, cluster.root);

      assertThat(noSpace(b.run(new Job.Follow(a.upstream(), Remedy.NONE, true))))
          .contains("enlarge the volume");
      assertThat(left).doesNotExist();

      Files.delete(large);
      b.follow(a, Remedy.NONE);
      assertThat(b.query("SELECT count(*) FROM rows")).isEqualTo("1");
    }
  }

  @Test
  void theVolumeOfATablespaceIsTheOneThatLacksItsSpace() throws Exception {
    Path elsewhere = elsewhere();
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      a.becomeFirstPrimary();
      Path large = makeTablespace(a, elsewhere.resolve("fast")).resolve("large");
      makeLargerThan(large, elsewhere, cluster.root);

      assertThat(noSpace(b.run(new Job.Follow(a.upstream(), Remedy.NONE, true))))
          .contains(" in " + elsewhere + ",");

      Files.delete(large);
      b.follow(a, Remedy.NONE);
      assertThat(b.query("SELECT count(*) FROM quick")).isEqualTo("0");
      assertThat(elsewhere.resolve("fast.regent_1")).isDirectory();
    } finally {
      TestFiles.deleteTree(elsewhere);
    }
  }

  @Test
  void whatAnInterruptedCopyWroteToATablespaceIsRemoved() throws Exception {
    Path elsewhere = elsewhere();
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      a.becomeFirstPrimary();
      Path unreadable = makeTablespace(a, elsewhere.resolve("fast")).resolve("unreadable");
      Files.createFile(unreadable);
      Files.setPosixFilePermissions(unreadable, PosixFilePermissions.fromString("---------"));
      StandbyTest.assertRefused(
          b.run(new Job.Follow(a.upstream(), Remedy.NONE, true)), "pg_basebackup-failed");
      assertThat(elsewhere.resolve("fast.regent_1")).isNotEmptyDirectory();

      Files.delete(unreadable);
      b.follow(a, Remedy.NONE);
      assertThat(b.query("SELECT count(*) FROM quick")).isEqualTo("0");
      assertThat(elsewhere.resolve("fast.regent_1")).isNotEmptyDirectory();
      assertThat(elsewhere.resolve("fast.regent_2")).doesNotExist();
      assertThat(b.root.resolve("data.regent_new_outside")).doesNotExist();
    } finally {
      TestFiles.deleteTree(elsewhere);
    }
  }

  /** Creates a tablespace, and returns its subdirectory for this PostgreSQL version. */
  private static Path makeTablespace(TestNode node, Path location) throws Exception {
    TestFiles.makeDirectory(location);
    try (Connection admin = node.admin()) {
      admin.createStatement().execute("CREATE TABLESPACE fast LOCATION '" + location + "'");
      admin.createStatement().execute("CREATE TABLE quick (id int) TABLESPACE fast");
    }
    try (Stream<Path> entries = Files.list(location)) {
      return entries.toList().getFirst();
    }
  }

  @Test
  void whatSlotsMayKeepIsAPartOfTheVolumeThatWalIsOn() throws Exception {
    Path elsewhere = elsewhere();
    try (TestCluster cluster = new TestCluster("a")) {
      PostgresSettings settings = cluster.get(0).settings;
      assertThat(RegentSettings.text(settings, 15, Map.of(), Path.of("/shared.conf")))
          .contains("max_slot_wal_keep_size = '" + quarterMegabytes(cluster.root) + "MB'");
      Files.createDirectory(settings.dataDirectory());
      Files.createSymbolicLink(Layout.of(settings).wal(), elsewhere);
      assertThat(RegentSettings.text(settings, 15, Map.of(), Path.of("/shared.conf")))
          .contains("max_slot_wal_keep_size = '" + quarterMegabytes(elsewhere) + "MB'");
    } finally {
      TestFiles.deleteTree(elsewhere);
    }
  }

  /** Returns a directory on a different volume from the temporary directory. */
  private static Path elsewhere() throws IOException {
    Path shared = Path.of("/dev/shm");
    Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
    assumeThat(shared).isDirectory();
    assumeThat(quarterMegabytes(shared)).isNotEqualTo(quarterMegabytes(temporary));
    Path directory = Files.createTempDirectory(shared, "regent-pg-");
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
    return directory;
  }

  private static long quarterMegabytes(Path directory) throws IOException {
    return Files.getFileStore(directory).getTotalSpace() / (1 << 20) / 4;
  }

  /** Creates a sparse file that is larger than the volumes. */
  private static void makeLargerThan(Path file, Path... volumes) throws IOException {
    try (RandomAccessFile sparse = new RandomAccessFile(file.toFile(), "rw")) {
      for (Path volume : volumes) {
        sparse.setLength(sparse.length() + Files.getFileStore(volume).getTotalSpace());
      }
    }
  }

  @Test
  void aStandbyIsReinitializedFromAnotherStandbyWhateverItsState() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b", "c")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      TestNode c = cluster.get(2);
      a.becomeFirstPrimary();
      a.must(new Job.Open());
      b.follow(a, Remedy.NONE);
      c.follow(a, Remedy.NONE);
      Files.writeString(c.settings.dataDirectory().resolve("mine"), "");
      Job.Upstream standby =
          new Job.Upstream(
              b.id,
              b.endpoint,
              a.upstream().systemId(),
              a.upstream().timeline(),
              a.upstream().promotedAt());
      var follow = new Job.Follow(a.upstream(), Remedy.REWIND, true);
      c.must(new Job.Reinitialize(Revision.NONE, follow, Optional.of(standby)));

      c.await(view -> view.receiver().filter(PostgresView.Receiver::streaming).isPresent());
      assertThat(c.settings.dataDirectory().resolve("mine")).doesNotExist();
      assertThat(c.root.resolve("data.regent_kept/mine")).exists();
      assertThat(b.query("SELECT count(*) FROM pg_replication_slots WHERE slot_name = 'regent_c'"))
          .as("nobody would drop it there")
          .isEqualTo("0");
    }
  }

  @Test
  void aCopyIsCompressedAndLimitedOnTheSource() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      a.becomeFirstPrimary();
      a.insert(1);
      try (Connection admin = a.admin()) {
        admin.createStatement().execute("ALTER SYSTEM SET log_replication_commands = on");
      }
      a.must(new Job.Reload(a.next()));
      b.copyWith(new CopyTransfer(CopyTransfer.Compression.LZ4, Optional.of(200)));

      b.follow(a, Remedy.NONE);

      assertThat(b.query("SELECT count(*) FROM rows")).isEqualTo("1");
      String log = Files.readString(a.settings.logFile());
      assertThat(log).contains("MAX_RATE 204800");
      assertThat(log.contains("COMPRESSION 'lz4'"))
          .isEqualTo(Integer.parseInt(a.query("SHOW server_version_num")) >= 150_000);
    }
  }

  private static String noSpace(JobResult result) {
    StandbyTest.assertRefused(result, "no-space");
    return ((JobResult.Failed) result).message();
  }
}
