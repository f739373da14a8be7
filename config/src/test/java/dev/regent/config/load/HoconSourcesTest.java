package dev.regent.config.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HoconSourcesTest {
  @TempDir Path directory;

  @Test
  void includedFilesAreSourcesEvenIfTheyAreMissing() throws IOException {
    Files.writeString(directory.resolve("one.conf"), "include \"later.conf\"");

    assertThat(sources("include \"one.conf\""))
        .map(file -> file.getFileName().toString())
        .containsExactly("node.conf", "one.conf", "later.conf");
  }

  @ParameterizedTest
  @ValueSource(strings = {"include \"%s\"", "include url(\"%s\")", "include required(\"%s\")"})
  void aUrlMakesTheSourcesUnknown(String line) throws IOException {
    Path included = Files.writeString(directory.resolve("one.conf"), "a = 1");

    assertThat(sources(line.formatted(included.toUri()))).isEmpty();
  }

  private List<Path> sources(String text) throws IOException {
    return ((HoconFile.Content.Parsed)
            HoconFile.read(Files.writeString(directory.resolve("node.conf"), text)))
        .sources();
  }
}
