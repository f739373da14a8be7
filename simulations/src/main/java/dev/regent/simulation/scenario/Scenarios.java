package dev.regent.simulation.scenario;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The scenario files that come with Regent, from {@code simulations/scenarios}. */
public final class Scenarios {
  private static final String HERE = "/scenarios";

  private Scenarios() {}

  /** Returns the texts of the scenarios, sorted by id. */
  public static SortedMap<String, String> texts() {
    try {
      URI place =
          Objects.requireNonNull(Scenarios.class.getResource(HERE), "no scenarios in here").toURI();
      if (place.getScheme().equals("jar")) {
        try (FileSystem jar = FileSystems.newFileSystem(place, Map.of())) {
          return texts(jar.getPath(HERE));
        }
      }
      return texts(Path.of(place));
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    } catch (URISyntaxException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  private static SortedMap<String, String> texts(Path directory) throws IOException {
    SortedMap<String, String> texts = new TreeMap<>();
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.filter(each -> each.toString().endsWith(".conf")).toList()) {
        String name = file.getFileName().toString();
        texts.putAll(VariantTable.of(name, ScenarioReader.id(name), Files.readString(file)));
      }
    } catch (BadScenario impossible) {
      throw new IllegalStateException(impossible);
    }
    return texts;
  }

  /**
   * Returns the built-in scenario with this id, or else the scenarios in the file of this name.
   *
   * @param directory the base of a relative file name
   * @return an empty list if neither exists
   */
  public static List<Scenario> find(String word, Path directory) throws BadScenario, IOException {
    String known = texts().get(word);
    if (known != null) {
      return List.of(ScenarioReader.read(word + ".conf", known));
    }
    Path file = directory.resolve(word);
    List<Scenario> found = new ArrayList<>();
    if (Files.isRegularFile(file)) {
      String id = ScenarioReader.id(word);
      for (var each : VariantTable.of(word, id, Files.readString(file)).entrySet()) {
        found.add(ScenarioReader.read(word, each.getKey(), each.getValue()));
      }
    }
    return List.copyOf(found);
  }

  /** Returns all built-in scenarios, sorted by id. */
  public static List<Scenario> all() throws BadScenario {
    List<Scenario> all = new ArrayList<>();
    for (Map.Entry<String, String> each : texts().entrySet()) {
      all.add(ScenarioReader.read(each.getKey() + ".conf", each.getValue()));
    }
    return all;
  }
}
