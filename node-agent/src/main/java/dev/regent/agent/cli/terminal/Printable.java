package dev.regent.agent.cli.terminal;

import java.util.HexFormat;

/**
 * Makes text from a node or a file safe to print. A control character that a terminal would
 * interpret, or a character that reorders the text around it, is written as a JSON escape. JSON
 * therefore keeps its exact value when it passes through here.
 */
public final class Printable {
  /** Starts the second and later lines of a message, so that they cannot pass for other output. */
  private static final String CONTINUATION = "\n  | ";

  private Printable() {}

  /** Escapes everything unsafe except tabs and line feeds. */
  public static String text(String text) {
    StringBuilder safe = new StringBuilder(text.length());
    int at = 0;
    while (at < text.length()) {
      int next = text.codePointAt(at);
      at += Character.charCount(next);
      if (isUnsafe(next)) {
        safe.append(escape(next));
      } else {
        safe.appendCodePoint(next);
      }
    }
    return safe.toString();
  }

  /** Escapes one message, and marks its further lines as continuations. */
  static String message(String text) {
    return text(text).replace("\n", CONTINUATION);
  }

  /** Escapes text that must stay on one line and in its column. */
  public static String line(String text) {
    return text(text).replace("\n", escape('\n')).replace("\t", escape('\t'));
  }

  private static String escape(int character) {
    return "\\u" + HexFormat.of().toHexDigits((char) character);
  }

  private static boolean isUnsafe(int character) {
    return switch (character) {
      case '\n', '\t' -> false;
      case 0x061c, 0x200e, 0x200f -> true; // Direction marks.
      default ->
          Character.isISOControl(character)
              || isBetween(character, 0x2028, 0x202e) // Line separators and direction overrides.
              || isBetween(character, 0x2066, 0x2069) // Direction isolates.
              || isBetween(character, Character.MIN_SURROGATE, Character.MAX_SURROGATE);
    };
  }

  private static boolean isBetween(int character, int first, int last) {
    return character >= first && character <= last;
  }
}
