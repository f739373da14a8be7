package dev.regent.agent.cli.syntax;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lays out help for a terminal that is 80 columns wide. */
public final class HelpText {
  private static final int WIDTH = 80;
  private static final int OPTION_COLUMN = 24;

  private HelpText() {}

  /** Splits text at blank lines, and joins the lines of each paragraph. */
  static List<String> paragraphs(String text) {
    return Stream.of(text.strip().split("\n\n", -1))
        .map(lines -> lines.replace('\n', ' '))
        .toList();
  }

  /** Breaks a paragraph between words into lines that are indented by {@code indent} columns. */
  public static List<String> wrap(String paragraph, int indent) {
    List<String> lines = new ArrayList<>();
    StringBuilder line = new StringBuilder();
    for (String word : paragraph.split(" ", -1)) {
      if (!line.isEmpty() && indent + line.length() + word.length() > WIDTH) {
        lines.add(" ".repeat(indent) + line.toString().stripTrailing());
        line.setLength(0);
      }
      line.append(word).append(' ');
    }
    lines.add(" ".repeat(indent) + line.toString().stripTrailing());
    return lines;
  }

  public static String description(String text, int indent) {
    return paragraphs(text).stream()
        .map(paragraph -> String.join("\n", wrap(paragraph, indent)) + "\n")
        .collect(Collectors.joining("\n"));
  }

  /** Returns a term and its explanation, which starts on the next line if the term is long. */
  public static String entry(String term, String explanation) {
    String head = "  " + term;
    String body = description(explanation, OPTION_COLUMN);
    return head.length() + 2 > OPTION_COLUMN
        ? head + "\n" + body
        : head + body.substring(head.length());
  }

  /** Lists a command's own options, then the common ones, then the examples. */
  public static String optionsAndExamples(List<Option> options, List<String> examples) {
    return section(
            "Options",
            options.stream()
                .filter(option -> !CommonOptions.isCommon(option))
                .map(HelpText::option))
        + section(
            "Common options",
            options.stream().filter(CommonOptions::isCommon).map(HelpText::option))
        + section(
            examples.size() == 1 ? "Example" : "Examples",
            examples.stream().map(example -> "  " + example + "\n"));
  }

  private static String option(Option option) {
    return entry(option.form(), option.help());
  }

  /** Returns entries under a title, or nothing if there are none. */
  public static String section(String title, Stream<String> entries) {
    String all = entries.collect(Collectors.joining());
    return all.isEmpty() ? "" : "\n" + title + ":\n" + all;
  }
}
