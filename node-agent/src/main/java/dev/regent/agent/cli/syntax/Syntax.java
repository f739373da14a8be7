package dev.regent.agent.cli.syntax;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The arguments that a command accepts, and its help.
 *
 * @param description paragraphs that are separated by blank lines and wrapped when printed
 * @param operands the operands as the synopsis shows them, or empty if the command has none
 * @param examples complete command lines
 */
public record Syntax(
    String command,
    String description,
    List<Option> options,
    String operands,
    List<String> examples) {
  /** The key of the operands in {@link Arguments}. */
  public static final String OPERANDS = "";

  /** Options of earlier releases that still work, with their current names. */
  private static final Map<String, String> FORMER_NAMES = Map.of("--cell", "--cluster");

  public Syntax(String command, String description, List<Option> options) {
    this(command, description, options, "");
  }

  public Syntax(String command, String description, List<Option> options, String operands) {
    this(command, description, options, operands, List.of());
  }

  public Syntax withExamples(String... commandLines) {
    return new Syntax(command, description, options, operands, List.of(commandLines));
  }

  /** The result of parsing a command line. */
  public sealed interface Parsed {
    /** The arguments are valid. */
    record Good(Arguments arguments) implements Parsed {}

    /** An argument is invalid, and the message names it. */
    record Bad(String message) implements Parsed {}
  }

  /** Accepts {@code --name VALUE} and {@code --name=VALUE}. */
  public Parsed parse(List<String> words) {
    Arguments arguments = new Arguments();
    for (int i = 0; i < words.size(); i++) {
      String word = words.get(i);
      if (!operands.isEmpty() && !word.startsWith("-")) {
        arguments.add(OPERANDS, word);
        continue;
      }
      int equals = word.indexOf('=');
      String name = word.startsWith("--") && equals > 0 ? word.substring(0, equals) : word;
      Optional<Option> option = find(name);
      if (option.isEmpty()) {
        return new Parsed.Bad(unknown(name));
      }
      boolean joined = !name.equals(word);
      boolean takesNext = option.get().value().isPresent() && !joined;
      Optional<String> value =
          joined ? Optional.of(word.substring(equals + 1)) : next(words, i, takesNext);
      Optional<String> problem = problem(option.get(), value, arguments);
      if (problem.isPresent()) {
        return new Parsed.Bad(problem.get());
      }
      arguments.add(option.get().name(), value.orElse(""));
      i += takesNext ? 1 : 0;
    }
    return new Parsed.Good(arguments);
  }

  private static Optional<String> next(List<String> words, int i, boolean takesNext) {
    boolean there = takesNext && i + 1 < words.size() && !words.get(i + 1).startsWith("--");
    return there ? Optional.of(words.get(i + 1)) : Optional.empty();
  }

  private static Optional<String> problem(Option option, Optional<String> value, Arguments before) {
    if (option.value().isEmpty() && value.isPresent()) {
      return Optional.of("%s takes no value".formatted(option.name()));
    }
    if (option.value().isPresent() && value.filter(text -> !text.isEmpty()).isEmpty()) {
      return Optional.of("%s needs a value: %s".formatted(option.name(), option.form()));
    }
    return before.has(option.name()) && !option.repeatable()
        ? Optional.of("%s may be given only once".formatted(option.name()))
        : Optional.empty();
  }

  private Optional<Option> find(String name) {
    String current = FORMER_NAMES.getOrDefault(name, name);
    return options.stream().filter(option -> option.name().equals(current)).findFirst();
  }

  private String unknown(String word) {
    List<String> names = options.stream().map(Option::name).toList();
    return word.startsWith("-")
        ? "unknown option %s%s".formatted(word, SpellingSuggestions.suggestion(word, names))
        : "unexpected argument %s%s"
            .formatted(word, SpellingSuggestions.suggestion("--" + word, names));
  }

  public String synopsis() {
    return "regent %s%s [OPTION...]".formatted(command, operands.isEmpty() ? "" : " " + operands);
  }

  /** Returns what {@code regent help COMMAND} prints. */
  public String usage() {
    return "Usage: %s\n\n%s%s"
        .formatted(
            synopsis(),
            HelpText.description(description, 0),
            HelpText.optionsAndExamples(options, examples))
        .stripTrailing();
  }
}
