package dev.regent.protocol.text;

import java.util.Collection;
import java.util.Locale;
import java.util.stream.Collectors;

/** Prepares text of unknown origin and size for messages, the status and the history. */
public final class MessageText {
  private static final String GAP = " [...] ";
  private static final int MAX_BYTES_OF_A_CHAR = 3;
  private static final int ITEMS_NAMED = 5;

  private MessageText() {}

  /** Returns the text with its secrets hidden, and shortened to {@link Limit#MESSAGE_BYTES}. */
  public static String forReaders(String text) {
    return shorten(Secrets.hide(text), Limit.MESSAGE_BYTES);
  }

  /**
   * Fits a text into {@code maxBytes} of UTF-8 by leaving out its middle. The start of a message
   * says what failed, and its end holds the hint or the last line of a log.
   */
  public static String shorten(String text, int maxBytes) {
    if (text.length() <= maxBytes / MAX_BYTES_OF_A_CHAR
        || prefixEnd(text, maxBytes) == text.length()) {
      return text;
    }
    int half = (maxBytes - GAP.length()) / 2;
    return text.substring(0, prefixEnd(text, half)) + GAP + text.substring(suffixStart(text, half));
  }

  /** Names the first few items and counts the rest, as in "a, b, c, d, e, and 1995 more". */
  public static String few(Collection<?> items, String separator) {
    String named =
        items.stream()
            .limit(ITEMS_NAMED)
            .map(String::valueOf)
            .collect(Collectors.joining(separator));
    int rest = items.size() - ITEMS_NAMED;
    return rest > 0 ? "%s%sand %d more".formatted(named, separator, rest) : named;
  }

  /** Names a case of a sealed type for a log line, as in "primary-granted". */
  public static String kind(Object value) {
    return hyphenated(value.getClass().getSimpleName().replaceAll("(?<=[a-z])(?=[A-Z])", "_"));
  }

  /** Names a constant for a log line, as in "postgres-down". */
  public static String name(Enum<?> constant) {
    return hyphenated(constant.name());
  }

  private static String hyphenated(String name) {
    return name.replace('_', '-').toLowerCase(Locale.ROOT);
  }

  /** Whether the text has no unpaired surrogate, which UTF-8 cannot represent. */
  public static boolean isWellFormed(String text) {
    return text.codePoints().noneMatch(one -> Character.getType(one) == Character.SURROGATE);
  }

  private static int prefixEnd(String text, int maxBytes) {
    int end = 0;
    int left = maxBytes;
    while (end < text.length() && bytes(text.codePointAt(end)) <= left) {
      left -= bytes(text.codePointAt(end));
      end += Character.charCount(text.codePointAt(end));
    }
    return end;
  }

  private static int suffixStart(String text, int maxBytes) {
    int start = text.length();
    int left = maxBytes;
    while (start > 0 && bytes(text.codePointBefore(start)) <= left) {
      left -= bytes(text.codePointBefore(start));
      start -= Character.charCount(text.codePointBefore(start));
    }
    return start;
  }

  private static int bytes(int codePoint) {
    if (codePoint < 0x800) {
      return codePoint < 0x80 ? 1 : 2;
    }
    return codePoint < 0x10000 ? 3 : 4;
  }
}
