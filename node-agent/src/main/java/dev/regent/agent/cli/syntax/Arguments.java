package dev.regent.agent.cli.syntax;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The options that were given. */
public final class Arguments {
  private final Map<String, List<String>> values = new TreeMap<>();

  public void add(String name, String value) {
    values.computeIfAbsent(name, key -> new ArrayList<>()).add(value);
  }

  public boolean has(String name) {
    return values.containsKey(name);
  }

  /** Returns the value of an option, or the last one if the option was repeated. */
  public Optional<String> value(String name) {
    return all(name).reversed().stream().findFirst();
  }

  public List<String> all(String name) {
    return values.getOrDefault(name, List.of());
  }
}
