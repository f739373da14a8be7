package dev.regent.config.load;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A value in single quotes, as in postgresql.conf.
 *
 * <p>The rules are those of {@code DeescapeQuotedString} in PostgreSQL's guc-file.l.
 */
public final class QuotedValue {
  /** Matches one quoted string. The loop is possessive, so a long value needs no stack. */
  static final Pattern STRING = Pattern.compile("(?d)'((?:[^'\\\\\\n]|\\\\.|'')*+)'");

  private static final Pattern ESCAPE = Pattern.compile("(?d)''|\\\\([0-7]{1,3}|.)");

  private QuotedValue() {}

  /** Returns the text that {@link #read} turns back into {@code value}. */
  public static String protect(String value) {
    return STRING.matcher(value.strip()).matches()
        ? "'" + value.replace("\\", "\\\\").replace("'", "''").replace("\n", "\\n") + "'"
        : value;
  }

  /**
   * Returns what PostgreSQL would read. Text that is not one quoted string is returned unchanged.
   * The result is empty if octal escapes produce bytes that are not UTF-8.
   */
  public static Optional<String> read(String written) {
    Matcher quoted = STRING.matcher(written.strip());
    if (!quoted.matches()) {
      return Optional.of(written);
    }
    // An octal escape stands for one byte, so escapes are replaced with one character per byte.
    String bytes =
        ESCAPE
            .matcher(new String(quoted.group(1).getBytes(UTF_8), ISO_8859_1))
            .replaceAll(escape -> Matcher.quoteReplacement(unescape(escape.group().substring(1))));
    try {
      return Optional.of(
          UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes.getBytes(ISO_8859_1))).toString());
    } catch (CharacterCodingException notUtf8) {
      return Optional.empty();
    }
  }

  private static String unescape(String code) {
    return switch (code) {
      case "b" -> "\b";
      case "f" -> "\f";
      case "n" -> "\n";
      case "r" -> "\r";
      case "t" -> "\t";
      default ->
          code.matches("[0-7]+") ? Character.toString(Integer.parseInt(code, 8) & 0xff) : code;
    };
  }
}
