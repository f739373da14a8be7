package dev.regent.agent.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskCheckTest {
  @TempDir Path directory;

  @Test
  void leavesNothingWhereThereIsRoom() throws IOException {
    assertThat(new DiskCheck(List.of(directory)).problem()).isEmpty();
    try (var left = Files.list(directory)) {
      assertThat(left).isEmpty();
    }
  }

  /** The kernel's own full device: every write to it fails as on a full disk. */
  @Test
  void saysWhatIsFullAndWhatItIsNeededFor() throws IOException {
    Files.createSymbolicLink(directory.resolve(".room-check"), Path.of("/dev/full"));

    assertThat(new DiskCheck(List.of(directory)).problem())
        .hasValueSatisfying(said ->
            assertThat(said)
                .startsWith(directory + " cannot be written (No space left on device)")
                .endsWith("free some space there"));
  }
}
