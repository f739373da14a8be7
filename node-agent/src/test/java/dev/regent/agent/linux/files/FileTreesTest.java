package dev.regent.agent.linux.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.regent.agent.linux.files.FileTrees.Limits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An archive from another node cannot fill a volume, and linking replaces no file. */
class FileTreesTest {
  private static final int SIZE = 300_000;

  private final FileTrees trees = new FileTrees(TestFiles.OWN);
  @TempDir private Path source;
  @TempDir private Path target;
  private Path archive;

  @BeforeEach
  void packTwoFiles() throws IOException {
    archive = source.resolve("archive");
    Files.writeString(source.resolve("one"), "1".repeat(SIZE));
    Files.writeString(source.resolve("two"), "2".repeat(SIZE));
    ArchiveWriter writer = new ArchiveWriter(TestFiles.OWN, archive);
    writer.begin().close();
    writer.add(source, List.of("one"));
    writer.add(source, List.of("two"));
  }

  @Test
  void anArchiveThatMeetsItsLimitsExactlyIsExtracted() throws IOException {
    assertThat(trees.unpack(archive, target, new Limits(2, 2 * SIZE, 0))).isEqualTo(2);
    assertThat(target.resolve("one")).hasSameBinaryContentAs(source.resolve("one"));
    assertThat(target.resolve("two")).hasSameBinaryContentAs(source.resolve("two"));
  }

  @Test
  void undeclaredBytesAreNotWritten() throws IOException {
    assertThatIOException()
        .isThrownBy(() -> trees.unpack(archive, target, new Limits(2, SIZE + 9, 0)))
        .withMessageContaining("more than the 2 files and 300009 bytes that it declares");
    assertThat(Files.size(target.resolve("two"))).isLessThanOrEqualTo(9);
  }

  @Test
  void undeclaredFilesAreNotCreated() {
    assertThatIOException()
        .isThrownBy(() -> trees.unpack(archive, target, new Limits(1, 2 * SIZE, 0)))
        .withMessageContaining("that it declares");
    assertThat(target.resolve("two")).doesNotExist();
  }

  @Test
  void aTreeIsLinkedWithoutReplacingAnything() throws IOException {
    Path tree = source.resolve("tree");
    Files.createDirectories(tree.resolve("empty"));
    Files.writeString(tree.resolve("wal-1.gz"), "archived");
    Files.writeString(tree.resolve("extra.conf"), "old");
    Files.createSymbolicLink(tree.resolve("loop"), tree);
    Path copy = Files.createDirectory(target.resolve("tree"));
    Files.writeString(copy.resolve("extra.conf"), "new");

    trees.linkMissing(tree, copy);

    assertThat(copy.resolve("empty")).isEmptyDirectory();
    assertThat(Files.isSameFile(copy.resolve("wal-1.gz"), tree.resolve("wal-1.gz"))).isTrue();
    assertThat(copy.resolve("extra.conf")).hasContent("new");
    assertThat(copy.resolve("loop")).isSymbolicLink();
  }

  @Test
  void theReserveOfAVolumeStaysFree() {
    long wholeVolume = target.toFile().getTotalSpace();
    assertThatIOException()
        .isThrownBy(() -> trees.unpack(archive, target, new Limits(2, 2 * SIZE, wholeVolume)))
        .withMessageContaining("free some space");
    assertThat(target.resolve("one")).isEmptyFile();
  }
}
