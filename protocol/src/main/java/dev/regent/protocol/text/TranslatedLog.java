package dev.regent.protocol.text;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Hides values that may be secrets, such as quoted text, in those entries of PostgreSQL's log that
 * are not in English.
 *
 * <p>{@link Secrets} recognizes a command or a statement by the English words in front of it. In
 * other languages, a message is instead cut off at the first quotation mark, colon or similar
 * character that can introduce a value. Error messages are exempt unless they may quote a command
 * or a setting. An entry whose language is uncertain counts as translated.
 */
final class TranslatedLog {
  /**
   * Matches a log entry's label, such as ERROR, and its message. A few translations have no spaces
   * after the colon.
   */
  private static final Pattern ENTRY =
      Pattern.compile(
          "((?<![\\p{L}&&[^a-z]])([\\p{L}&&[^a-z]]++)\\)? ?:(?:  |(?<=AYRINTI:|SORGU:|ORTAM:|쿼리:)))"
              + "((?:[^\\n]++|\\n\\t)*+)");

  private static final List<String> STATEMENT_LABELS =
      words(
          "ANWEISUNG COMANDO INSTRUCTION ISTRUZIONE KOMUT PERNYATAAN QUERY SATS SENTENCIA STATEMENT"
              + " WYRAŻENIE"
              + " ІНСТРУКЦІЯ ОПЕРАТОР ოპერატორი 文 语句 陳述式 구문");

  private static final List<String> ERROR_LABELS =
      words(
          "ERROR FATAL PANIC WARNING BŁĄD ERREUR ERRO ERRORE FATALE FATALT FEHLER FEL HATA"
              + " KATASTROFALNY PANICO PANIK PANIKA ВАЖНО ОШИБКА ПАНИКА ПОМИЛКА ФАТАЛЬНО"
              + " შეცდომა ფატალური 致命錯誤 致命错误 錯誤 错误 오류 치명적오류");

  /**
   * The English labels. Several translations use some of them too, so a label alone does not prove
   * that an entry is in English.
   */
  private static final List<String> ENGLISH_LABELS =
      words("DEBUG INFO NOTICE LOG WARNING ERROR FATAL PANIC DETAIL HINT CONTEXT LOCATION");

  /** Words of PostgreSQL's English messages that its translations do not use. */
  private static final Pattern ENGLISH_WORD =
      Pattern.compile(
          "(?i)\\b(?:the|of|to|and|not|is|are|be|has|have|with|from|at|by|for|could|cannot|must"
              + "|does|already|failed|invalid|missing|received|starting|started|complete"
              + "|completed|authorized|authenticated|disconnection|duration|statement|function"
              + "|listening|matched|parameters|unexpected|unrecognized|violates|exited|line"
              + "|entry|requested|execute|temporary|skipping|removing|waiting|holding"
              + "|contains|found|selected|elapsed|denied|mismatch|unsupported|stopping|removed"
              + "|invalidating|requires|while|exists|match|corrupted|created|dropped|error)\\b");

  private static final Pattern VALUE_START = Pattern.compile("[:：=$\"«»“”„「]|(?<!\\p{L})'|\\bE'");

  private static final Pattern QUOTED = Pattern.compile("[\"«»“„「]([^\"«»“”」]*+)[\"«»“”」]");

  /**
   * Matches quoted text that is a dotted setting name, whose value may be a secret, or that has
   * more than one word.
   */
  private static final Pattern RISKY_VALUE = Pattern.compile("^\\w++\\.\\w++$|\\S\\s++\\S");

  private static final Pattern RISKY_ERROR = Pattern.compile("_command|conninfo|=");

  private TranslatedLog() {}

  static String hide(String text) {
    return ENTRY.matcher(text).replaceAll(entry -> Matcher.quoteReplacement(shown(entry)));
  }

  private static String shown(MatchResult entry) {
    String label = entry.group(2);
    String message = entry.group(3);
    if (STATEMENT_LABELS.contains(label)) {
      return entry.group(1) + Secrets.HIDDEN;
    }
    Matcher value = VALUE_START.matcher(message);
    boolean isKept =
        (ENGLISH_LABELS.contains(label) && isEnglish(message))
            || (ERROR_LABELS.contains(label) && !isRisky(message))
            || !value.find();
    return isKept
        ? entry.group()
        : entry.group(1)
            + message.substring(0, value.end())
            + Secrets.standIn(message.substring(value.end()));
  }

  /**
   * Returns whether an error message may quote a command or a setting. Other errors are shown
   * whole, because they explain outages.
   */
  private static boolean isRisky(String error) {
    return RISKY_ERROR.matcher(error).find()
        || QUOTED
            .matcher(error)
            .results()
            .anyMatch(quoted -> RISKY_VALUE.matcher(quoted.group(1).strip()).find());
  }

  /**
   * Returns whether the message is in English. Only the text outside its values is examined,
   * because a value can contain English words whatever the message's language.
   */
  private static boolean isEnglish(String message) {
    String beforeColon = message.replaceFirst("(?s)\".*\"", " ").replaceFirst("(?s):.*", "");
    return beforeColon.chars().allMatch(letter -> letter < 128)
        && ENGLISH_WORD.matcher(beforeColon).find();
  }

  private static List<String> words(String text) {
    return List.of(text.split(" ", -1));
  }
}
