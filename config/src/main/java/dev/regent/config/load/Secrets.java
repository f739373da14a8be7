package dev.regent.config.load;

import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Keeps possible secrets out of messages, logs and terminals. */
final class Secrets {
  private static final Pattern SECRET =
      Pattern.compile("(?is).*(passw|pwd|passphrase|secret|token|credential|private).*");
  private static final Pattern URL_WITH_USER = Pattern.compile("(?s).*://[^/]*@.*");

  /**
   * Matches the quoted text in a parser message, unless it is a single character. The match runs
   * from the first quote to the last, because the text between may contain quotes.
   */
  private static final Pattern QUOTED = Pattern.compile("(?s)'(?!.'[^']*$).*'");

  private Secrets() {}

  /** Returns the value for display, or nothing if the key or the value suggests a secret. */
  static Optional<String> shown(String key, String value) {
    boolean mayBeSecret =
        Stream.of(key, value).anyMatch(text -> SECRET.matcher(text).matches())
            || URL_WITH_USER.matcher(value).matches();
    return mayBeSecret ? Optional.empty() : Optional.of(value.lines().findFirst().orElse("\"\""));
  }

  /**
   * Replaces the text that a HOCON parser message quotes from the file with the word "this". A
   * quoted single character is kept.
   */
  static String withoutQuotes(String message) {
    return QUOTED.matcher(message).replaceAll("this");
  }
}
