package dev.regent.agent.tool.importer;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** A YAML value as Patroni, a Python program, sees it. */
sealed interface YamlValue {

  /** A key without a value, or a missing key. */
  record Null() implements YamlValue {}

  /** A string, quoted or not. */
  record Text(String value) implements YamlValue {}

  /** An unquoted {@code on}, {@code yes}, {@code true} or their opposites. */
  record Bool(boolean value) implements YamlValue {}

  /** A number, in decimal digits. */
  record Numeric(String digits) implements YamlValue {}

  /** A list. */
  record Sequence(List<YamlValue> items) implements YamlValue {}

  /** A map, in the order of the file. */
  record Mapping(Map<String, YamlValue> map) implements YamlValue {}

  /** Returns the entries of a map, and none for any other value. */
  default Map<String, YamlValue> entries() {
    return this instanceof Mapping(Map<String, YamlValue> map) ? map : Map.of();
  }

  /** Follows a dotted path such as {@code postgresql.listen}. */
  default YamlValue get(String path) {
    YamlValue value = this;
    for (String key : path.split("\\.", -1)) {
      value = value.entries().getOrDefault(key, new Null());
    }
    return value;
  }

  /** Returns a scalar as Python prints it, and a list with commas between its items. */
  default Optional<String> text() {
    return switch (this) {
      case Null _, Mapping _ -> Optional.empty();
      case Text(String value) -> Optional.of(value);
      case Bool(boolean value) -> Optional.of(value ? "True" : "False");
      case Numeric(String digits) -> Optional.of(digits);
      case Sequence(List<YamlValue> items) ->
          Optional.of(
              items.stream()
                  .flatMap(item -> item.text().stream())
                  .collect(Collectors.joining(",")));
    };
  }

  /** Python's {@code bool()}, for which the string {@code "false"} is true. */
  default boolean isTruthy() {
    return switch (this) {
      case Null _ -> false;
      case Text(String value) -> !value.isEmpty();
      case Bool(boolean value) -> value;
      case Numeric(String digits) -> !digits.matches("[-+]?[0.]+");
      case Sequence(List<YamlValue> items) -> !items.isEmpty();
      case Mapping(Map<String, YamlValue> map) -> !map.isEmpty();
    };
  }

  /** Patroni's {@code patch_config}: maps are merged, and a key without a value is removed. */
  default YamlValue patchedWith(YamlValue patch) {
    if (!(this instanceof Mapping && patch instanceof Mapping)) {
      return patch;
    }
    Map<String, YamlValue> merged = new LinkedHashMap<>(entries());
    patch
        .entries()
        .forEach((key, value) -> {
          if (value instanceof Null) {
            merged.remove(key);
          } else {
            merged.merge(key, value, YamlValue::patchedWith);
          }
        });
    return new Mapping(merged);
  }
}
