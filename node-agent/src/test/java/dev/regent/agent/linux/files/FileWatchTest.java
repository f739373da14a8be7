package dev.regent.agent.linux.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileWatchTest {
  private static final PostgresFiles FILES = new PostgresFiles(() -> Account.SELF);

  @TempDir Path directory;

  @Test
  void eachChangeIsReportedOnce() throws IOException {
    FileWatch watch = new FileWatch(FILES, InstantSource.fixed(Instant.now().plusSeconds(3600)));
    Path file = directory.resolve("marker");
    Supplier<List<Boolean>> twice =
        () -> List.of(watch.mayHaveChanged(file), watch.mayHaveChanged(file));

    assertThat(twice.get()).containsExactly(true, false);
    Files.writeString(file, "one");
    assertThat(twice.get()).containsExactly(true, false);
    FILES.write(file, "two");
    assertThat(twice.get()).containsExactly(true, false);
    Files.delete(file);
    assertThat(twice.get()).containsExactly(true, false);
  }

  @Test
  void aFileThatWasJustWrittenIsAlwaysReadAgain() throws IOException {
    FileWatch watch = new FileWatch(FILES, InstantSource.fixed(Instant.now()));
    Path file = Files.writeString(directory.resolve("marker"), "one");

    assertThat(List.of(watch.mayHaveChanged(file), watch.mayHaveChanged(file))).containsOnly(true);
  }
}
