package dev.regent.agent.linux.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataVolumeTest {
  @TempDir private Path root;
  private Path volume;

  @BeforeEach
  void makeMountPoint() throws IOException {
    root = root.toRealPath();
    volume = Files.createDirectory(root.resolve("my data"));
    mount(root);
  }

  @Test
  void aMountPointInFstabMustBeMounted() throws IOException {
    Path link = Files.createSymbolicLink(root.resolve("link"), volume);
    Files.writeString(
        root.resolve("fstab"),
        """
        #/dev/old %1$s/orders ext4 defaults 0 2
        /dev/root / ext4 defaults 0 1
        /dev/swap none swap sw 0 0

        /dev/other %2$s/my ext4 defaults 0 2
          /dev/data\t%1$s/ ext4 nofail 0 2
        """
            .formatted(escaped(volume), escaped(root)));
    DataVolume data = at(link.resolve("orders/main"));
    assertThat(data.missing().orElseThrow()).contains(volume + ", which is not mounted", "fstab");
    assertThat(at(root.resolve("elsewhere")).missing()).isEmpty();

    mount(volume);
    assertThat(data.missing()).isEmpty();
  }

  @Test
  void theVolumeOfTheLastStartMustBeMounted() throws IOException {
    Path note = root.resolve("data-volume");
    DataVolume data = at(volume.resolve("orders"));
    assertThat(data.missing(note)).isEmpty();
    mount(volume);
    data.remember(note);
    assertThat(data.missing(note)).isEmpty();

    mount(root);
    assertThat(data.missing(note).orElseThrow())
        .contains(volume + ", which is not mounted", "delete " + note);
    assertThat(at(root.resolve("moved")).missing(note)).isEmpty();
  }

  private DataVolume at(Path directory) {
    return new DataVolume(directory, new Mounts(root.resolve("mountinfo")), root.resolve("fstab"));
  }

  private void mount(Path only) throws IOException {
    Files.writeString(
        root.resolve("mountinfo"),
        "36 35 98:0 / %s rw - ext4 /dev/sda1 rw\n".formatted(escaped(only)));
  }

  private static String escaped(Path path) {
    return path.toString().replace(" ", "\\040");
  }
}
