package dev.regent.agent.cli;

import java.util.List;
import java.util.regex.Pattern;

/** Recognizes Java's own notation in text that is meant for an operator. */
final class JavaLeaks {
  private static final Pattern JAVA =
      Pattern.compile(
          String.join(
              "|",
              "\\bPT-?\\d[\\d.HM-]*[HMS]\\b", // Duration
              "\\b[A-Z]\\w*\\[(\\w+=|])", // Record
              "\\bOptional(\\[|\\.empty)",
              "\\b[A-Z]\\w*(Exception|Error)\\b",
              "\\b(java|dev\\.regent)\\.[a-z]+\\."));

  private JavaLeaks() {}

  static List<String> in(String text) {
    return JAVA.matcher(text).results().map(found -> found.group()).toList();
  }
}
