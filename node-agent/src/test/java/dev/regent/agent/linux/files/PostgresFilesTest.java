package dev.regent.agent.linux.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The user postgres plants links and paths; root's files stay closed and unchanged. */
class PostgresFilesTest {
  @TempDir private Path root;
  private Path home;
  private Path etc;
  private Path secret;

  @BeforeEach
  void makeDirectories() throws IOException {
    assumeThat(Account.isRoot()).as("only root acts for another user").isTrue();
    TestFiles.chmod(root, "rwxr-xr-x");
    home = TestFiles.makeDirectory(root.resolve("home"));
    etc = rootsDirectory(root.resolve("etc"));
    secret = TestFiles.chmod(Files.writeString(etc.resolve("secret"), "root's"), "rw-------");
  }

  @Test
  void aLinkDoesNotOpenRootsFile() throws IOException {
    PostgresFiles files = PostgresFiles.of("postgres", home.resolve("link"));
    Path link = Files.createSymbolicLink(home.resolve("link"), secret);

    assertThat(files.isReadable(link)).isFalse();
    assertThatIOException().isThrownBy(() -> files.read(link)).withMessageContaining("denied");
    assertThatIOException().isThrownBy(() -> files.readTail(link, 9));
    assertThatIOException().isThrownBy(() -> files.copy(link, home.resolve("copy")));
    assertThatIOException().isThrownBy(() -> files.edit(link, "x"));
    assertThatIOException().isThrownBy(() -> files.openForOutput(link).close());

    assertThatIOException().isThrownBy(() -> LockFile.tryLock(files, link));
    assertThatIOException().isThrownBy(() -> LockFile.numbersIn(files, link));
    files.keepFromOthers(link);
    assertThat(link).isEmptyFile();
    assertUntouched();
  }

  @Test
  void aDirectoryWithTooManyEntriesIsRefused() throws IOException {
    assertThat(FileReads.names(root, 2)).hasSize(2);
    assertThatIOException()
        .isThrownBy(() -> FileReads.names(root, 1))
        .withMessageContaining("has more than 1 entries");
  }

  @Test
  void aWriteReplacesAPlantedLink() throws IOException {
    Path file = Files.createSymbolicLink(home.resolve("file"), secret);
    Files.createSymbolicLink(home.resolve("file.tmp"), secret);

    PostgresFiles.of("postgres").write(file, "new");

    assertThat(file).hasContent("new");
    assertThat(Files.getOwner(file).getName()).isEqualTo("postgres");
    assertUntouched();
  }

  @Test
  void aLinkOnTheWayToAConfiguredPathLeadsRootNowhere() throws IOException {
    Path data = Files.createSymbolicLink(home.resolve("15"), etc).resolve("secret");
    PostgresFiles files = PostgresFiles.of("postgres", data);

    assertThatIOException().isThrownBy(() -> files.write(data, "x"));
    assertThatIOException().isThrownBy(() -> files.deleteTree(data));
    assertThatIOException().isThrownBy(() -> files.makeDirectory(sibling(data, "new")));
    assertThatIOException().isThrownBy(() -> files.rename(data, sibling(data, "kept")));
    assertUntouched();
  }

  @Test
  void aPathFromOneOfPostgresFilesLeadsRootNowhere() throws IOException {
    PostgresFiles files = PostgresFiles.of("postgres", etc.resolve("data"));

    assertThatIOException().isThrownBy(() -> files.deleteTree(etc));
    assertThatIOException().isThrownBy(() -> files.delete(secret));
    assertThatIOException().isThrownBy(() -> files.makeDirectory(sibling(secret, "1")));
    assertUntouched();
    files.makeDirectory(etc.resolve("data"));
    assertThatIOException().isThrownBy(() -> files.rename(etc.resolve("data"), etc.resolve("x")));
  }

  @Test
  void theDaemonsOwnProcessStaysClosed() throws IOException {
    PostgresFiles files = PostgresFiles.of("postgres");
    assertThat(files.read(Path.of("/proc/self/maps"))).contains("");
    assertThat(files.isReadable(Path.of("/proc/self/environ"))).isFalse();
    assertThat(files.isReadable(Path.of("/proc/thread-self/mem"))).isFalse();
    // Its mode is 0600, and the kernel checks it against the effective ID, not the file-system ID.
    assertThat(files.isReadable(Path.of("/proc/sys/kernel/cad_pid"))).isFalse();
  }

  /** As {@code regent setup} of earlier releases left it, and as /srv or a volume would be. */
  @Test
  void theDataDirectoryMayLieInADirectoryOfRoots() throws IOException {
    Path closed = TestFiles.chmod(rootsDirectory(home.resolve("regent")), "rwx--x--x");
    Path volume =
        Files.createSymbolicLink(root.resolve("volume"), rootsDirectory(root.resolve("mnt")));
    for (Path data : List.of(closed.resolve("orders"), volume.resolve("new/orders"))) {
      PostgresFiles files = PostgresFiles.of("postgres", data);
      files.makeDirectory(sibling(data, "new"));
      files.write(sibling(data, "new").resolve("PG_VERSION"), "15");
      files.rename(sibling(data, "new"), data);
      files.write(sibling(data, "cut"), "1 2");

      assertThat(files.read(data.resolve("PG_VERSION"))).contains("15");
      assertThat(files.siblings(data)).containsExactly(sibling(data, "cut"));
      files.deleteTree(data);
      assertThat(data).doesNotExist();
    }
  }

  @Test
  void aTablespaceOfPostgresGetsItsSibling() throws IOException {
    Path space = TestFiles.makeDirectory(etc.resolve("space"));
    PostgresFiles.of("postgres").makeDirectory(sibling(space, "1"));
    assertThat(Files.getOwner(sibling(space, "1")).getName()).isEqualTo("postgres");
  }

  /** A container's volume under Docker's own directory, and a log directory of root's. */
  @Test
  void configuredPathsAreReachedThroughClosedDirectories() throws IOException {
    Path data = TestFiles.makeDirectory(etc.resolve("volume/data"));
    Path log = etc.resolve("postgresql.log");
    TestFiles.chmod(etc, "rwx------");
    PostgresFiles files = PostgresFiles.of("postgres", data, log);

    files.write(data.resolve("file"), "text");
    files.keepFromOthers(log);
    try (OpenFile output = files.openForOutput(log)) {
      new ProcessBuilder("echo", "line").redirectOutput(output.asOutput()).start().onExit().join();
    }

    assertThat(files.list(data)).containsExactly(data.resolve("file"));
    assertThat(files.readTail(log, 99)).isEqualTo("line\n");
    Files.writeString(log, "STATEMENT:  ALTER ROLE app\n\tPASSWORD 'secret'\nFATAL:  last\n");
    assertThat(files.readTail(log, 40)).as("whole entries only").isEqualTo("FATAL:  last\n");
    assertThat(files.isReadable(TestFiles.chmod(secret, "rw-r--r--"))).isFalse();
  }

  @Test
  void aLockFileOfAnEarlierReleaseIsHonouredAndThenReplaced() throws IOException {
    Path file =
        TestFiles.chmod(Files.writeString(home.resolve("data.guard.lock"), "7 8\n"), "rw-------");
    PostgresFiles files = PostgresFiles.of("postgres", home.resolve("data"));
    assertThat(LockFile.numbersIn(files, file)).containsExactly(7L, 8L);
    try (FileChannel old = FileChannel.open(file, StandardOpenOption.WRITE);
        var _ = old.lock()) {
      assertThat(LockFile.tryLock(files, file)).isEmpty();
    }
    try (LockFile _ = LockFile.tryLock(files, file).orElseThrow()) {
      assertThat(Files.getOwner(file).getName()).isEqualTo("postgres");
      assertThat(LockFile.tryLock(files, file)).isEmpty();
    }
  }

  @Test
  void aHugeFileIsRefusedWithTheLimit() throws IOException {
    try (RandomAccessFile huge = new RandomAccessFile(home.resolve("huge").toFile(), "rw")) {
      huge.setLength(1L << 30);
    }
    TestFiles.give(home.resolve("huge"));
    assertThatIOException()
        .isThrownBy(() -> PostgresFiles.of("postgres").read(home.resolve("huge")))
        .withMessageContaining("limit of 4 MB");
  }

  private void assertUntouched() throws IOException {
    assertThat(TestFiles.OWN.list(etc)).containsExactly(secret);
    assertThat(secret).hasContent("root's");
    assertThat(Files.getOwner(secret).getName()).isEqualTo("root");
  }

  private static Path sibling(Path place, String suffix) {
    return place.resolveSibling(place.getFileName() + ".regent_" + suffix);
  }

  private static Path rootsDirectory(Path directory) throws IOException {
    return TestFiles.chmod(Files.createDirectory(directory), "rwxr-xr-x");
  }
}
