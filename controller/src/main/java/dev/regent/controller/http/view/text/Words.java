package dev.regent.controller.http.view.text;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Formats values for responses. */
public final class Words {
  private static final int EXCERPT_CHARACTERS = 200;
  private static final int LISTED_PROBLEMS = 20;

  private Words() {}

  /** {@code POSTGRES_DOWN} is written {@code postgres-down}. */
  public static String of(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Returns the values as in {@code a, b, c}, or "nobody" if there are none. */
  public static String list(Collection<?> values) {
    return values.isEmpty()
        ? "nobody"
        : values.stream().map(Object::toString).collect(Collectors.joining(", "));
  }

  /**
   * Prepares text from a request for quoting in an error message. It shortens the text and escapes
   * control characters.
   */
  public static String excerpt(String text) {
    StringBuilder quoted = new StringBuilder();
    text.codePoints()
        .limit(EXCERPT_CHARACTERS)
        .forEach(code -> {
          if (Character.isISOControl(code) || Character.getType(code) == Character.SURROGATE) {
            quoted.append("\\u%04x".formatted(code));
          } else {
            quoted.appendCodePoint(code);
          }
        });
    return text.codePointCount(0, text.length()) > EXCERPT_CHARACTERS
        ? quoted + "..."
        : quoted.toString();
  }

  /** Joins the problems of one request into one message, and omits those beyond a fixed number. */
  public static String problems(List<String> problems) {
    int omitted = problems.size() - LISTED_PROBLEMS;
    return problems.stream().limit(LISTED_PROBLEMS).collect(Collectors.joining("; "))
        + (omitted > 0 ? "; and %d more".formatted(omitted) : "");
  }
}
