package dev.regent.agent.cli;

import dev.regent.agent.cli.syntax.HelpText;
import dev.regent.agent.cli.syntax.SpellingSuggestions;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Selects the command that the first argument names and runs it, or prints help. */
final class CommandLine {
  static final String EXIT_CODES =
      "Exit codes: 0 success; 1 refused or failed; 2 invalid command line; 3 no node answered, or"
          + " there is no quorum.";

  private static final String HELP = "help";

  private final SubCommands commands;

  CommandLine(SubCommands commands) {
    this.commands = commands;
  }

  int run(List<String> arguments, Terminal terminal) {
    if (arguments.isEmpty() || isHelp(arguments.getFirst())) {
      return help(arguments.stream().skip(1).findFirst(), terminal);
    }
    String name = arguments.getFirst().equals("--version") ? "version" : arguments.getFirst();
    List<String> rest = arguments.subList(1, arguments.size());
    Optional<SubCommand> command = commands.find(name);
    if (command.isEmpty()) {
      return unknown(name, terminal);
    }
    if (rest.contains("--help") || rest.contains("-h")) {
      terminal.out().println(command.get().usage());
      return ExitCodes.OK;
    }
    return command.get().run(rest, terminal);
  }

  private static boolean isHelp(String argument) {
    return argument.equals(HELP) || argument.equals("--help") || argument.equals("-h");
  }

  private int help(Optional<String> about, Terminal terminal) {
    if (about.isEmpty()) {
      terminal.out().println(overview());
      return ExitCodes.OK;
    }
    Optional<SubCommand> command = commands.find(about.get());
    if (command.isEmpty()) {
      return unknown(about.get(), terminal);
    }
    terminal.out().println(command.get().usage());
    return ExitCodes.OK;
  }

  private String overview() {
    StringBuilder text =
        new StringBuilder(
            "Regent provides high availability for PostgreSQL.\n\n"
                + "Usage: regent COMMAND [OPTION...]\n");
    for (SubCommands.Section section : commands.sections()) {
      text.append('\n').append(section.title()).append(":\n");
      for (SubCommand command : section.commands()) {
        text.append("  %-20s%s\n".formatted(command.name(), command.summary()));
      }
    }
    return text
        + "\nRun regent help COMMAND for a command's options and examples.\n"
        + HelpText.paragraphs(EXIT_CODES).stripTrailing();
  }

  private int unknown(String name, Terminal terminal) {
    List<String> known =
        Stream.concat(commands.list().stream().map(SubCommand::name), Stream.of(HELP)).toList();
    terminal
        .escaping()
        .err()
        .println(
            "regent: unknown command %s%s; regent help lists the commands"
                .formatted(name, SpellingSuggestions.suggestion(name, known)));
    return ExitCodes.USAGE;
  }
}
