package dev.regent.agent.postgres.hba;

import java.util.ArrayList;
import java.util.List;

/**
 * The words of a line of pg_hba.conf: separated by blanks and commas, which belong to a word within
 * double quotes; a {@code #} outside of them begins a comment.
 */
final class HbaTokens {
  private HbaTokens() {}

  /**
   * A word.
   *
   * @param before what separates it from the one before
   * @param raw as it is written, with its quotes
   */
  record Word(String before, String raw) {
    /** Without quotes. */
    String value() {
      StringBuilder value = new StringBuilder();
      boolean quoted = false;
      for (int i = 0; i < raw.length(); i++) {
        if (raw.charAt(i) != '"') {
          value.append(raw.charAt(i));
        } else if (quoted && raw.startsWith("\"\"", i)) {
          value.append('"');
          i++;
        } else {
          quoted = !quoted;
        }
      }
      return value.toString();
    }

    /** Whether it stands for the words of a file. */
    boolean isFile() {
      return raw.startsWith("@") && raw.length() > 1;
    }

    String fileName() {
      return value().substring(1);
    }
  }

  static List<Word> of(String line) {
    List<Word> words = new ArrayList<>();
    int at = 0;
    while (at < line.length()) {
      int start = at;
      while (start < line.length() && isSeparator(line.charAt(start))) {
        start++;
      }
      int end = endOfWord(line, start);
      if (end == start) {
        return words;
      }
      words.add(new Word(line.substring(at, start), line.substring(start, end)));
      at = end;
    }
    return words;
  }

  /** The same as the start where there is none any more. */
  private static int endOfWord(String line, int start) {
    boolean quoted = false;
    int end = start;
    while (end < line.length()
        && (quoted || (!isSeparator(line.charAt(end)) && line.charAt(end) != '#'))) {
      quoted ^= line.charAt(end) == '"';
      end++;
    }
    return end;
  }

  private static boolean isSeparator(char c) {
    return c == ' ' || c == '\t' || c == '\r' || c == ',';
  }
}
