package dev.regent.agent.linux.files;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.postgres.TestVolumes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("volumes")
class RoomTest {
  private static final long MB = 1 << 20;

  @Test
  void twiceTheThresholdStaysFreeOnceForEachVolume(@TempDir Path root) throws IOException {
    try (TestVolumes volumes = new TestVolumes()) {
      Path volume = volumes.mount(root.resolve("volume"));
      volumes.leaveFree(volume, 1000 * MB);
      Path other = volume.resolve("other");

      assertThat(Room.lacking(Map.of(volume, 450 * MB, other, 450 * MB))).isEmpty();
      assertThat(Room.lacking(Map.of(volume, 450 * MB, other, 451 * MB)))
          .contains(new Volumes.Need(volume, 1001 * MB, 1000 * MB));
      assertThat(Volumes.tooSmall(Map.of(volume, 1000 * MB))).isEmpty();
      assertThat(Room.spare(volume)).isEqualTo(900 * MB);
      assertThat(Room.beforeStop(volume)).isEqualTo(950 * MB);
    }
  }
}
