package dev.regent.protocol.text;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Hides secrets in text that is quoted from PostgreSQL's log, its error messages or a tool's
 * output.
 *
 * <p>Commands, statements and pg_hba.conf lines are hidden whole, because a secret in them can have
 * any form. Elsewhere a secret is recognized by the name in front of it. When the end of a secret
 * is uncertain, the rest of the line is hidden. {@link TranslatedLog} covers languages other than
 * English.
 */
public final class Secrets {
  /** Stands in for a secret. */
  public static final String HIDDEN = "***";

  /**
   * Matches the rest of a log entry. PostgreSQL starts each further line of an entry with a tab.
   */
  private static final String REST_OF_ENTRY = "(?:[^\\n]++|\\n\\t)*+";

  private static final String WORD =
      "(?:'(?:[^'\\\\\\n]|\\\\.)*+'?|\"(?:[^\"\\\\\\n]|\\\\.)*+\"?|\\\\.|[^\\s'\"])++";

  /** The first group of each pattern stays, and the rest of the match is hidden. */
  private static final List<Pattern> PATTERNS =
      List.of(
          // Statements, as log_min_error_statement and log_statement write them.
          entry("(?-i:STATEMENT|QUERY): ++|LOG: ++(?:duration: [\\d.]++ ms ++)?statement: "),
          entry("SQL statement (?=\")|\\bexecute \\S{1,64}: |DETAIL: ++parameters: "),
          // Commands and connection strings, in settings and in the messages about them.
          entry("The failed archive command was: |(?:_command|execute command) (?=\")"),
          entry("(?:_command|_conninfo) *+= *+(?!\\*\\*\\* \\()"),
          entry("parameter \"[\\w$]*+(?:(?<=command|conninfo)|\\.[\\w$]++)\"(?: changed to|:) "),
          entry("invalid connection string syntax: |missing \"=\" after (?=\")"),
          // Lines and options of pg_hba.conf.
          entry("Connection matched [^\\n]{0,1024}?line \\d++: |not in name=value format: "),
          entry("could not parse (?:LDAP URL|RADIUS secret list) "),
          // CREATE ROLE ... PASSWORD '...', and openGauss's IDENTIFIED BY.
          entry("\\b(?:password|identified by) ++(?=E?'|U&'|\\$\\w*+\\$)"),
          // Options and environment variables. A fencing token such as 2.4 is no secret.
          pattern(
              "(?:passw(?:or)?d|passphrase|pass|secrets?|(?<![a-z])(?:api)?key|credentials?"
                  + "|token(?!=\\d++\\.\\d)) *+= *+|--(?:password|secret|token) ++",
              WORD),
          pattern("://[^\\s/:@]*+:", "[^\\s/]+(?=@)"));

  /** Matches the reason that the operating system gave for a failure, at the end of a message. */
  private static final Pattern SYSTEM_ERROR =
      Pattern.compile(
          "(?:^|:) (?:No such file or directory|Permission denied|Operation not permitted"
              + "|No space left on device|Disk quota exceeded|Read-only file system"
              + "|Input/output error|Not a directory|Is a directory|File exists"
              + "|Cannot allocate memory|Too many open files|Invalid argument|Exec format error"
              + "|Connection refused|Address already in use|Cannot assign requested address)"
              + "(?=\\.?$| \\()");

  private Secrets() {}

  /** The text with {@link #HIDDEN} in place of everything that looks like a secret. */
  public static String hide(String text) {
    String result = TranslatedLog.hide(text);
    for (Pattern pattern : PATTERNS) {
      result =
          pattern
              .matcher(result)
              .replaceAll(found ->
                  Matcher.quoteReplacement(
                      found.group(1) + standIn(found.group().substring(found.group(1).length()))));
    }
    return result;
  }

  /**
   * Returns what is shown in place of text that may hold a secret. The operating system's reason
   * for a failure stays, because it explains an outage and is no secret.
   */
  static String standIn(String hidden) {
    Matcher reason = SYSTEM_ERROR.matcher(hidden);
    if (!reason.find()) {
      return HIDDEN;
    }
    return reason.start() == 0 ? reason.group() : HIDDEN + reason.group();
  }

  private static Pattern entry(String before) {
    return pattern(before, REST_OF_ENTRY);
  }

  private static Pattern pattern(String before, String secret) {
    return Pattern.compile("(" + before + ")" + secret, Pattern.CASE_INSENSITIVE);
  }
}
