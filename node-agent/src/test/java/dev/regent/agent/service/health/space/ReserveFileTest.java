package dev.regent.agent.service.health.space;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.linux.files.TestFiles;
import dev.regent.agent.service.health.core.SpaceReading;
import dev.regent.protocol.MonotonicTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReserveFileTest {
  @Test
  void aFailedAllocationIsTriedAgainLater(@TempDir Path root) throws IOException {
    Layout layout = new Layout(root.resolve("data"), root.resolve("run"), TestFiles.OWN);
    Files.createDirectories(layout.wal());
    ReserveFile reserve = new ReserveFile(layout);
    MonotonicTime start = new MonotonicTime(0);
    Files.createDirectories(layout.reserve());

    reserve.allocate(start);
    reserve.allocate(start.plus(Duration.ofSeconds(5)));
    assertThat(reserve.state()).isEqualTo(SpaceReading.Reserve.MISSING);

    reserve.allocate(start.plus(Duration.ofMinutes(2)));
    assertThat(reserve.state()).isEqualTo(SpaceReading.Reserve.ALLOCATED);
    assertThat(layout.reserve()).hasSize(reserve.bytes());
  }
}
