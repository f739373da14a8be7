package dev.regent.agent.cli.syntax;

import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;

/** Composes help, which picocli lays out for a terminal that is 80 columns wide. */
public final class HelpText {
  /**
   * Placeholders for a dot and a colon inside a word while picocli wraps the text. It would
   * otherwise break a path in two at these characters.
   */
  private static final char INNER_DOT = 'þ';

  private static final char INNER_COLON = 'ð';

  private HelpText() {}

  /** Returns the help of a command, which has one syntax or one for each subcommand. */
  public static String usage(List<Syntax> forms) {
    return usage(forms, common -> options("Common options", common));
  }

  private static String usage(List<Syntax> forms, Function<List<Option>, String> describeCommon) {
    List<Option> common =
        forms.stream()
            .flatMap(form -> form.options().stream())
            .filter(CommonOptions::isCommon)
            .distinct()
            .toList();
    List<String> examples = forms.stream().flatMap(form -> form.examples().stream()).toList();
    return (forms.stream().map(HelpText::form).collect(Collectors.joining("\n"))
            + (common.isEmpty() ? "" : describeCommon.apply(common))
            + section(
                examples.size() == 1 ? "Example" : "Examples",
                String.join("\n", examples).indent(2)))
        .stripTrailing();
  }

  /**
   * Returns a command's help like {@link #usage(List)}, but lists the common options by name only,
   * without their descriptions.
   */
  public static String briefUsage(List<Syntax> forms) {
    return usage(
        forms,
        common ->
            common.stream()
                .map(Option::name)
                .collect(Collectors.joining(", ", "\nCommon options: ", "\n")));
  }

  private static String form(Syntax form) {
    List<Option> own =
        form.options().stream().filter(option -> !CommonOptions.isCommon(option)).toList();
    return "Usage: %s\n\n%s%s"
        .formatted(form.synopsis(), paragraphs(form.description()), options("Options", own));
  }

  /** Wraps paragraphs that are separated by blank lines. */
  public static String paragraphs(String text) {
    CommandSpec model = Syntax.model(List.of());
    model.usageMessage().description(literal(text.strip().replaceAll("(?<!\n)\n(?!\n)", " ")));
    return restored(help(model).description());
  }

  private static String options(String title, List<Option> options) {
    return options.isEmpty()
        ? ""
        : section(title, restored(help(Syntax.model(options)).optionList()));
  }

  private static Help help(CommandSpec model) {
    model.parser().separator(" ");
    model.usageMessage().sortOptions(false);
    return new Help(model, Help.defaultColorScheme(Help.Ansi.OFF));
  }

  private static String section(String title, String body) {
    return body.isEmpty() ? "" : "\n" + title + ":\n" + body;
  }

  /** Prepares a description for picocli, which treats it as a format string. */
  static String literal(String text) {
    return text.replace("%", "%%")
        .replaceAll("\\.(?=\\S)", String.valueOf(INNER_DOT))
        .replaceAll(":(?=\\S)", String.valueOf(INNER_COLON));
  }

  private static String restored(String text) {
    return text.replace(INNER_DOT, '.').replace(INNER_COLON, ':');
  }
}
