package dev.regent.agent.engine.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.JobResult;
import dev.regent.agent.engine.postgres.layout.DataLocation;
import dev.regent.agent.engine.postgres.layout.RelocatedDirectories;
import dev.regent.agent.engine.postgres.server.DataDirectory;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.linux.files.TestFiles;
import dev.regent.config.settings.local.CopyTransfer;
import dev.regent.config.settings.local.EngineKind;
import dev.regent.config.settings.local.LocalPostgres;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.message.Remedy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests data directories that an operator has moved to another volume. */
@Tag("process")
class MovedDirectoryTest {
  private static final Path OTHER_VOLUME = Path.of("/dev/shm");

  private Path big;

  @BeforeEach
  void makePlace() throws IOException {
    assumeThat(OTHER_VOLUME).isDirectory();
    big = Files.createTempDirectory(OTHER_VOLUME, "regent-moved-");
    Files.setPosixFilePermissions(big, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  @AfterEach
  void removePlace() throws IOException {
    TestFiles.deleteTree(big);
  }

  @Test
  void aLinkStaysThroughBootstrapCopyAndRebuildAndTheDatabaseIsWhereItLeads() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      Path first = link(a);
      Path second = link(b);
      a.becomeFirstPrimary();
      a.insert(1);
      assertThat(first.resolve("PG_VERSION")).exists();

      b.follow(a, Remedy.NONE);
      assertThat(second.resolve("PG_VERSION")).exists();

      // An incomplete directory is replaced by a copy.
      b.must(new Job.Kill());
      DataDirectory.of(server(b)).markNotIntact("test");
      b.follow(a, Remedy.COPY);
      assertThat(b.query("SELECT count(*) FROM rows")).isEqualTo("1");
      assertThat(second.resolve("PG_VERSION")).exists();
      assertThat(big.resolve("b.regent_kept/PG_VERSION")).exists();
      for (TestNode node : new TestNode[] {a, b}) {
        assertThat(node.settings.dataDirectory()).isSymbolicLink();
        assertThat(node.root.resolve("data.regent_kept")).doesNotExist();
      }
    }
  }

  @Test
  void aLinkToAVolumeThatIsNotMountedIsSaid() throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode a = cluster.get(0);
      Files.delete(link(a));
      assertThat(refusal(a))
          .contains("is a link to " + big.resolve("a"))
          .contains("mount its volume");
      assertThat(a.settings.dataDirectory()).isSymbolicLink();
    }
  }

  @Test
  void aVolumeOfItsOwnHasTheDatabaseInADirectory() throws Exception {
    assumeThat(RelocatedDirectories.isMountPoint(TestFiles.OWN, OTHER_VOLUME)).isTrue();
    LocalPostgres postgres = at(OTHER_VOLUME);
    assertThat(DataLocation.of(postgres).dataDirectory())
        .isEqualTo(OTHER_VOLUME.resolve("orders").toString());
    LocalPostgres below = postgres.at(big.toString());
    assertThat(DataLocation.of(below)).isEqualTo(below);
  }

  @Test
  void aMissingVolumeIsRefusedOnlyWhereThereIsNoDatabase() throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode a = cluster.get(0);
      Path data = a.settings.dataDirectory();
      Path note = Files.writeString(big.resolve("data-volume"), data + "\n" + a.root + "\n");
      assertThat(DataLocation.missingVolume(at(data), note).orElseThrow())
          .contains(a.root + ", which is not mounted");

      a.must(new Job.Bootstrap());
      assertThat(DataLocation.missingVolume(at(data), note)).isEmpty();
    }
  }

  @Test
  void aMountPointIsNamedAsTheReason() throws Exception {
    assumeThat(RelocatedDirectories.isMountPoint(TestFiles.OWN, OTHER_VOLUME)).isTrue();
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode a = cluster.get(0);
      Files.createSymbolicLink(a.settings.dataDirectory(), OTHER_VOLUME);
      a.restartEngine();
      assertThat(a.observe().warnings().toString())
          .contains("is a mount point")
          .contains("set data-directory to that");
    }
  }

  private static String refusal(TestNode node) {
    return node.run(new Job.Bootstrap()) instanceof JobResult.Failed failed
        ? failed.message()
        : "done";
  }

  private static ServerContext server(TestNode node) throws IOException {
    return ServerContext.create(node.settings, node.guard, System::nanoTime);
  }

  /** Makes the node's data directory a symbolic link, and returns its target. */
  private Path link(TestNode node) throws IOException {
    Path target = big.resolve(node.id.name());
    TestFiles.makeDirectory(target);
    Files.createSymbolicLink(node.settings.dataDirectory(), target);
    return target;
  }

  private static LocalPostgres at(Path data) {
    return new LocalPostgres(
        new DatabaseName("orders"),
        data.toString(),
        Optional.empty(),
        "postgres",
        List.of(),
        "*",
        List.of(),
        Optional.empty(),
        EngineKind.POSTGRESQL,
        Optional.empty(),
        Optional.empty(),
        CopyTransfer.PLAIN);
  }
}
