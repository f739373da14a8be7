package dev.regent.simulation.scenario;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Expands a file that holds several similar scenarios. Its table {@code variants} has a row for
 * each scenario, with a name and values. In the text, a column's name in angle brackets stands for
 * the value.
 */
final class VariantTable {
  private static final String KEY = "variants";
  private static final String NAME = "name";
  private static final Pattern TABLE =
      Pattern.compile("^variants\\s*=?\\s*\\[.*?^]", Pattern.MULTILINE | Pattern.DOTALL);

  private VariantTable() {}

  /**
   * Returns the text of each scenario by its id. The file's line numbers are preserved.
   *
   * @param id the id to use if the file has no table
   */
  static SortedMap<String, String> of(String file, String id, String content) throws BadScenario {
    ScenarioText text = ScenarioText.of(file, content);
    if (!text.has(KEY)) {
      return new TreeMap<>(Map.of(id, content));
    }
    List<ScenarioText.Element> rows = text.list(KEY);
    List<String> columns = rows.isEmpty() ? List.of() : rows.getFirst().words();
    if (rows.size() < 2 || !columns.getFirst().equals(NAME)) {
      text.refuseKey(KEY, "no table", "a line 'name COLUMN ...', and one for each scenario");
    }
    String body = TABLE.matcher(content).replaceFirst(VariantTable::emptyLines);
    SortedMap<String, String> texts = new TreeMap<>();
    for (ScenarioText.Element row : rows.stream().skip(1).toList()) {
      if (row.words().size() != columns.size()) {
        text.refuseLine(row.line(), row.text(), "a word for each of " + columns);
      } else if (texts.put(row.words().getFirst(), filled(body, columns, row.words())) != null) {
        text.refuseLine(row.line(), row.words().getFirst() + " again", "each name once");
      }
    }
    text.throwProblems();
    return texts;
  }

  private static String emptyLines(MatchResult table) {
    return "\n".repeat((int) table.group().lines().count() - 1);
  }

  private static String filled(String body, List<String> columns, List<String> words) {
    String text = body;
    for (int i = 1; i < columns.size(); i++) {
      text = text.replace("<%s>".formatted(columns.get(i)), words.get(i));
    }
    return text;
  }
}
