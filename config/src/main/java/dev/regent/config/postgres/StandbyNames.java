package dev.regent.config.postgres;

import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A value of {@code synchronous_standby_names}.
 *
 * @param required how many standbys a commit waits for; 0 for an empty value
 * @param names the listed names, in lower case, because PostgreSQL ignores their case
 */
public record StandbyNames(int required, List<String> names) {
  private static final Pattern COUNTED =
      Pattern.compile("(?is)\\s*(?:(?:ANY|FIRST)\\s+)?([0-9]{1,9})\\s*\\((.*)\\)\\s*");
  private static final Pattern NAME = Pattern.compile("\"((?:[^\"]++|\"\")*+)\"|[^\\s,\"]+");

  /** Reads a value that PostgreSQL accepts. */
  public static StandbyNames of(String value) {
    Matcher counted = COUNTED.matcher(value);
    boolean hasCount = counted.matches();
    List<String> names =
        NAME.matcher(hasCount ? counted.group(2) : value)
            .results()
            .map(name -> name.group(1) == null ? name.group() : name.group(1).replace("\"\"", "\""))
            .map(name -> name.toLowerCase(Locale.ROOT))
            .toList();
    return new StandbyNames(
        hasCount ? Integer.parseInt(counted.group(1)) : Math.min(1, names.size()), names);
  }

  /** Returns whether the list has this name itself, and not only {@code *}. */
  public boolean lists(String name) {
    return names.contains(name.toLowerCase(Locale.ROOT));
  }
}
