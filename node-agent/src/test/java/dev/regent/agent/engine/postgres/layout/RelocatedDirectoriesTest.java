package dev.regent.agent.engine.postgres.layout;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.linux.files.Mounts;
import dev.regent.agent.linux.files.TestFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RelocatedDirectoriesTest {
  @TempDir private Path root;

  @Test
  void mountPointsAreFoundByNamesOfAnyKind() throws IOException {
    Path spaced = Files.createDirectory(root.resolve("my data"));
    Path mounts = root.resolve("mountinfo");
    String line = "36 35 98:0 / %s rw,noatime - ext4 /dev/sda1 rw\n";
    String notText = line.formatted("/mnt/caf\u00e9");
    String escaped = line.formatted(spaced.toRealPath().toString().replace(" ", "\\040"));
    Files.writeString(mounts, notText + escaped, StandardCharsets.ISO_8859_1);
    assertThat(new Mounts(mounts).isMountPoint(spaced.toRealPath())).isTrue();
    assertThat(new Mounts(mounts).isMountPoint(root.toRealPath())).isFalse();
  }

  @Test
  void aChainOfLinksIsFollowedToItsEndThatNeedNotBeThere() throws IOException {
    Files.createSymbolicLink(root.resolve("middle"), Path.of("nowhere"));
    Path first = Files.createSymbolicLink(root.resolve("first"), root.resolve("middle"));
    assertThat(RelocatedDirectories.end(TestFiles.OWN, first))
        .isEqualTo(root.toRealPath().resolve("nowhere"));
    assertThat(RelocatedDirectories.end(TestFiles.OWN, root.resolve("plain")))
        .isEqualTo(root.resolve("plain"));
  }
}
