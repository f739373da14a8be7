package dev.regent.agent.cli;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Commands about one thing, told apart by a word of their own: {@code regent settings show}. */
record CommandGroup(String name, String summary, List<Asking> parts) implements SubCommand {
  @Override
  public String usage() {
    Table table = Table.withoutHeader();
    parts.stream()
        .flatMap(part -> part.syntax().options().stream())
        .distinct()
        .forEach(option -> table.row("  " + option.form(), option.help()));
    return parts.stream().map(Asking::syntax).map(CommandGroup::form).collect(Collectors.joining())
        + "\n"
        + table.text(false).stripTrailing();
  }

  private static String form(Syntax part) {
    return "regent %s%n%s%n"
        .formatted(
            (part.command() + " " + part.operands()).strip(),
            part.description().indent(4).stripTrailing());
  }

  @Override
  public int run(List<String> arguments, Terminal terminal) {
    List<String> words = parts.stream().map(this::word).toList();
    String word = arguments.isEmpty() ? "" : arguments.getFirst();
    Optional<Asking> part = parts.stream().filter(one -> word(one).equals(word)).findFirst();
    if (part.isEmpty()) {
      terminal
          .escaping()
          .err()
          .println(
              "regent %s: one of %s comes first%s; see regent help %s"
                  .formatted(
                      name,
                      String.join(", ", words),
                      word.isEmpty() ? "" : ", got: " + word + Similar.suggestion(word, words),
                      name));
      return ExitCodes.USAGE;
    }
    return part.get().run(arguments.subList(1, arguments.size()), terminal);
  }

  private String word(Asking part) {
    return part.name().substring(name.length() + 1);
  }
}
