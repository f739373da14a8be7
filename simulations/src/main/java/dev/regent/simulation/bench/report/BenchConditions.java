package dev.regent.simulation.bench.report;

import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats the conditions of a benchmark as Markdown. */
public final class BenchConditions {
  private BenchConditions() {}

  /** Returns one table of the versions, the settings and the machine's properties. */
  public static String table(
      Map<String, String> versions, Map<String, String> settings, Map<String, String> machine) {
    return Stream.of(versions, settings, machine)
        .flatMap(facts -> facts.entrySet().stream())
        .map(fact -> "| %s | %s |%n".formatted(fact.getKey(), fact.getValue()))
        .collect(Collectors.joining("", "| what | |\n|---|---|\n", ""));
  }
}
