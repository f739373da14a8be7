package dev.regent.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the tags of the tests and the table of suites in {@code .ci/suites} agree. */
class TestSuitesTest {
  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
  private static final Pattern TAG = Pattern.compile("@Tag\\(\"([^\"]+)\"\\)");

  @Test
  void everyTagNamesASuiteAndEverySuiteHasTests() throws IOException {
    List<String> suites =
        Files.readAllLines(ROOT.resolve(".ci/suites")).stream()
            .filter(line -> line.matches("[a-z].* junit"))
            .map(line -> line.substring(0, line.indexOf(' ')))
            .toList();

    assertThat(tags()).hasSameElementsAs(suites);
  }

  private static List<String> tags() throws IOException {
    List<String> tags = new ArrayList<>();
    for (String module : List.of("protocol", "config", "controller", "node-agent", "simulations")) {
      try (Stream<Path> files = Files.walk(ROOT.resolve(module).resolve("src/test/java"))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          TAG.matcher(Files.readString(file)).results().forEach(tag -> tags.add(tag.group(1)));
        }
      }
    }
    return tags.stream().distinct().toList();
  }
}
