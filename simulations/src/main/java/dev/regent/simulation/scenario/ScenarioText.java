package dev.regent.simulation.scenario;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigSyntax;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Reads a scenario file as HOCON, and collects its problems with their line numbers. */
final class ScenarioText {
  private final String file;
  private final ConfigObject root;
  private final List<Problem> problems;

  /** A problem and its line number. */
  private record Problem(int line, String text) {}

  private ScenarioText(String file, ConfigObject root, List<Problem> problems) {
    this.file = file;
    this.root = root;
    this.problems = problems;
  }

  static ScenarioText of(String file, String text) throws BadScenario {
    try {
      Config config =
          ConfigFactory.parseString(
              text,
              ConfigParseOptions.defaults()
                  .setSyntax(ConfigSyntax.CONF)
                  .setOriginDescription(file));
      return new ScenarioText(file, config.resolve().root(), new ArrayList<>());
    } catch (ConfigException wrong) {
      throw new BadScenario(List.of(String.valueOf(wrong.getMessage())));
    }
  }

  /** Returns the section of this name, if there is one. */
  Optional<ScenarioText> section(String key) {
    return Optional.ofNullable(root.get(key))
        .flatMap(value -> {
          if (value instanceof ConfigObject object) {
            return Optional.of(new ScenarioText(file, object, problems));
          }
          refuse(value, key, "a section, as { ... }");
          return Optional.empty();
        });
  }

  void allow(List<String> keys) {
    new TreeMap<>(root)
        .forEach((key, value) -> {
          if (!keys.contains(key)) {
            refuse(value, "unknown key " + key, String.join(", ", keys));
          }
        });
  }

  List<String> keys() {
    return root.keySet().stream().sorted().toList();
  }

  boolean has(String key) {
    return root.containsKey(key);
  }

  Optional<String> text(String key) {
    return Optional.ofNullable(root.get(key)).flatMap(value -> scalar(key, value));
  }

  String required(String key) {
    Optional<String> found = text(key);
    if (found.isEmpty() && !root.containsKey(key)) {
      problems.add(new Problem(line(root), key + " is missing"));
    }
    return found.orElse("");
  }

  /** Returns the elements of a list with their line numbers, or none if the key is missing. */
  List<Element> list(String key) {
    List<Element> elements = new ArrayList<>();
    ConfigValue value = root.get(key);
    if (value instanceof ConfigList list) {
      for (ConfigValue each : list) {
        scalar(key, each).ifPresent(text -> elements.add(Element.of(text, line(each))));
      }
    } else if (root.containsKey(key)) {
      refuseKey(key, key, "a list, as [ ... ]");
    }
    return elements;
  }

  /** An element of a list. */
  record Element(String text, int line) {
    private static Element of(String text, int line) {
      return new Element(text.strip().replaceAll("\\s+", " "), line);
    }

    List<String> words() {
      return List.of(text.split(" "));
    }
  }

  /**
   * Returns all values of this section by their dotted keys, such as {@code check.weight}. Keys
   * whose first part is in {@code known} are left out.
   */
  SortedMap<String, String> others(List<String> known) {
    TreeMap<String, String> found = new TreeMap<>();
    root.toConfig()
        .entrySet()
        .forEach(entry -> {
          boolean isKnown = known.contains(entry.getKey().split("\\.", 2)[0]);
          if (!isKnown) {
            found.put(entry.getKey(), String.valueOf(entry.getValue().unwrapped()));
          }
        });
    return found;
  }

  private Optional<String> scalar(String key, ConfigValue value) {
    boolean isText =
        value.valueType() != ConfigValueType.LIST && value.valueType() != ConfigValueType.OBJECT;
    if (!isText) {
      refuse(value, key + " has another form", "text");
      return Optional.empty();
    }
    return Optional.of(String.valueOf(value.unwrapped()));
  }

  /** Records a problem at a key of this section. */
  void refuseKey(String key, String wrong, String allowed) {
    refuse(Optional.ofNullable(root.get(key)).orElse(root), wrong, allowed);
  }

  void refuseLine(int line, String wrong, String allowed) {
    problems.add(new Problem(line, "%s; allowed: %s".formatted(wrong, allowed)));
  }

  private void refuse(ConfigValue value, String wrong, String allowed) {
    refuseLine(line(value), wrong, allowed);
  }

  private static int line(ConfigValue value) {
    return Math.max(1, value.origin().lineNumber());
  }

  void throwProblems() throws BadScenario {
    if (!problems.isEmpty()) {
      throw new BadScenario(
          problems.stream()
              .sorted(Comparator.comparingInt(Problem::line))
              .map(problem -> "%s:%d: %s".formatted(file, problem.line(), problem.text()))
              .toList());
    }
  }
}
