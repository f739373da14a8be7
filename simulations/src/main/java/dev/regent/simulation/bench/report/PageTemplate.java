package dev.regent.simulation.bench.report;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The fixed text of a generated page, with placeholders such as {@code {{date}}}. */
public final class PageTemplate {
  private static final Pattern PLACEHOLDER = Pattern.compile("\\{\\{(\\w+)}}");
  private static final Pattern VERSION = Pattern.compile("\\d+(\\.\\d+)+");

  private PageTemplate() {}

  /** Returns the values that describe the machine and the programs of a run. */
  public static Map<String, String> conditions(
      Map<String, String> machine, Map<String, String> versions) {
    Map<String, String> values = new TreeMap<>(machine);
    values.put("date", machine.getOrDefault(Report.BEGUN, "unknown").replaceFirst("T.*", ""));
    versions.forEach((program, text) ->
        VERSION
            .matcher(text)
            .results()
            .findFirst()
            .ifPresent(number -> values.put(program, number.group())));
    return values;
  }

  public static String fill(String name, Map<String, String> values) {
    try (InputStream text = PageTemplate.class.getResourceAsStream("/bench/" + name)) {
      return PLACEHOLDER
          .matcher(new String(Objects.requireNonNull(text).readAllBytes(), StandardCharsets.UTF_8))
          .replaceAll(
              found -> Matcher.quoteReplacement(values.getOrDefault(found.group(1), "unknown")));
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
