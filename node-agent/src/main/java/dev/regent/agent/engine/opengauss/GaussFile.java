package dev.regent.agent.engine.opengauss;

import dev.regent.agent.linux.files.PostgresFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The text of a {@code postgresql.conf}. Regent writes its values directly into this file, once
 * each, because {@code gs_ctl build} parses the file itself and refuses includes
 * (check_nested_pgconf in openGauss's source).
 *
 * @param text one character for each byte, since comments may be in any encoding
 */
record GaussFile(String text) {
  static final String NAME = "postgresql.conf";
  private static final Pattern SETTING =
      Pattern.compile("\\s*([\\w.]+)\\s*=?\\s*(?:'((?:[^']++|'')*+)'|([^\\s#]*))");

  /** Reads a file. A missing file is treated as empty. */
  static GaussFile read(PostgresFiles files, Path file) throws IOException {
    return new GaussFile(
        files.exists(file) ? new String(files.readBytes(file), StandardCharsets.ISO_8859_1) : "");
  }

  byte[] bytes() {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  /** Returns the values by lowercase name. If a setting occurs twice, the later line wins. */
  SortedMap<String, String> values() {
    SortedMap<String, String> values = new TreeMap<>();
    for (String line : text.lines().toList()) {
      Matcher setting = SETTING.matcher(line);
      if (setting.lookingAt()) {
        values.put(
            setting.group(1).toLowerCase(Locale.ROOT),
            setting.group(setting.group(2) == null ? 3 : 2).replace("''", "'"));
      }
    }
    return values;
  }

  GaussFile without(Predicate<String> names) {
    return new GaussFile(
        text.lines()
            .filter(line -> new GaussFile(line).values().keySet().stream().noneMatch(names))
            .map(line -> line + "\n")
            .collect(Collectors.joining()));
  }

  GaussFile with(Map<String, String> values) {
    StringBuilder next = new StringBuilder(without(values::containsKey).text());
    new TreeMap<>(values)
        .forEach(
            (name, value) -> next.append("%s = '%s'\n".formatted(name, value.replace("'", "''"))));
    return new GaussFile(next.toString());
  }
}
