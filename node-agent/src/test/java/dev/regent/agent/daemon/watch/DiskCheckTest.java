package dev.regent.agent.daemon.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.postgres.TestNode;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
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

  /** Opening a named pipe blocks until it has a reader, as a write does on a disk that hangs. */
  @Test
  void aWriteThatDoesNotEndBecomesAWarning() throws Exception {
    Path pipe = directory.resolve(".room-check");
    assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
    DiskCheck check = new DiskCheck(List.of(directory));
    TaskWatch watch = new TaskWatch(check, Duration.ZERO);
    Thread writer = Thread.ofPlatform().daemon().start(() -> assertThat(check.problem()).isEmpty());

    TestNode.await(() -> watch.warning().orElse("").contains(directory + ", because"), "a warning");
    try (var reader = Files.newInputStream(pipe)) {
      reader.transferTo(OutputStream.nullOutputStream());
    }
    writer.join();
    assertThat(watch.warning().orElse("")).doesNotContain(directory.toString());
  }

  /** Every write to /dev/full fails as it would on a full disk. */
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
