package dev.regent.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * No message or log line of the daemon, the guard or the command line shows Java's notation. This
 * reads the source code, so it covers the messages that no other test provokes.
 */
@Tag("process")
class JavaNotationTest {
  /** These classes produce such text on purpose, and do not show it. */
  private static final Set<String> EXEMPT =
      Set.of(
          "Failure.java", // recognizes a wrapped exception
          "MessageText.java", // turns a class name into words
          "Periodic.java", // recognizes a repeated failure
          "SettingsHash.java"); // hashes a text that must never change

  @Test
  void noMessageShowsJavaNotation() throws IOException {
    List<Path> sources = new ArrayList<>();
    for (String module : List.of("protocol", "config", "controller", "node-agent")) {
      try (Stream<Path> files = Files.walk(Path.of("..", module, "src/main/java"))) {
        files
            .filter(file ->
                file.toString().endsWith(".java")
                    && !EXEMPT.contains(file.getFileName().toString()))
            .forEach(sources::add);
      }
    }

    assertThat(String.join("\n", JavaNotationScanner.scan(sources)))
        .as("use DurationText, Failure.describe or the value's fields in place of")
        .isEmpty();
  }

  @Test
  void eachKindOfLeakIsFound(@TempDir Path directory) throws IOException {
    String source =
        """
        class Sample {
          sealed interface Phase {}
          record Bare(int x) implements Phase {}
          record Named(int x) { @Override public String toString() { return "n"; } }

          void say(org.slf4j.Logger log, java.time.Duration time, java.io.IOException failure,
              Phase phase, java.util.List<Bare> list, java.util.Optional<?> maybe, Named named) {
            log.info("waited {} for {}", time, named);
            log.warn("failed: " + failure);
            log.error("a bug in {}", named, failure);
            log.debug("phase {}", phase + " " + time);
            String text = "%s %s".formatted(phase, named) + list.toString() + String.valueOf(maybe);
            text = failure.getClass().getSimpleName() + failure.getMessage();
            throw new IllegalStateException("unexpected " + phase);
          }
        }
        """;
    Path file = Files.writeString(directory.resolve("Sample.java"), source);

    assertThat(JavaNotationScanner.scan(List.of(file)))
        .containsExactly(
            "Sample.java:8: time",
            "Sample.java:9: failure",
            "Sample.java:12: phase",
            "Sample.java:12: list",
            "Sample.java:12: maybe",
            "Sample.java:13: failure.getClass().getSimpleName()");
  }
}
