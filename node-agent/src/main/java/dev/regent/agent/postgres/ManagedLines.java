package dev.regent.agent.postgres;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Regent's own lines in a file that is a person's; all else in it stays as it is. */
final class ManagedLines {
  private static final String BEGIN =
      "# regent: begin; these lines are Regent's, all others are yours\n";
  private static final String END = "# regent: end\n";

  private static final Pattern MARKED =
      Pattern.compile("(?ms)^\\Q" + BEGIN + "\\E.*?^\\Q" + END + "\\E");

  private ManagedLines() {}

  /** Before everything else, in place of what was there of them. */
  static String first(String text, String lines) {
    return BEGIN + lines + END + without(text);
  }

  /** After everything else, in place of what was there of them. */
  static String last(String text, String lines) {
    String before = without(text);
    String gap = before.isEmpty() || before.endsWith("\n") ? "" : "\n";
    return before + gap + BEGIN + lines + END;
  }

  static String without(String text) {
    return MARKED.matcher(text).replaceAll(Matcher.quoteReplacement(""));
  }
}
