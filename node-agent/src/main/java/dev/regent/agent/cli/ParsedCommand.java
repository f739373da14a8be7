package dev.regent.agent.cli;

import java.io.PrintStream;
import java.util.List;

/**
 * A command whose words follow a syntax: what is wrong with them is said before anything is done.
 */
abstract class ParsedCommand implements SubCommand {
  private final Syntax syntax;
  private final String summary;

  ParsedCommand(Syntax syntax, String summary) {
    this.syntax = syntax;
    this.summary = summary;
  }

  /** Runs to its end; gives one of {@link ExitCodes}. */
  abstract int run(Arguments arguments, Terminal terminal);

  final Syntax syntax() {
    return syntax;
  }

  @Override
  public final String name() {
    return syntax.command();
  }

  @Override
  public final String summary() {
    return summary;
  }

  @Override
  public final String usage() {
    return syntax.usage();
  }

  @Override
  public final int run(List<String> words, Terminal given) {
    Terminal terminal = given.escaping();
    return switch (syntax.parse(words)) {
      case Syntax.Parsed.Bad bad -> usageError(bad.message(), terminal);
      case Syntax.Parsed.Good(var arguments) ->
          arguments.has(Shared.YAML.name())
              ? asYaml(arguments, terminal)
              : run(arguments, terminal);
    };
  }

  private int asYaml(Arguments arguments, Terminal terminal) {
    if (arguments.has(Shared.JSON.name())) {
      return usageError("--json and --yaml cannot be used together", terminal);
    }
    arguments.add(Shared.JSON.name(), "");
    try (PrintStream yaml = YamlLines.before(terminal.out())) {
      return run(arguments, terminal.printingTo(yaml));
    }
  }

  int noAnswer(List<String> failures, Terminal terminal) {
    terminal.err().println("regent %s: no node answered:".formatted(name()));
    failures.forEach(failure -> terminal.err().println("  " + failure));
    terminal
        .err()
        .println(
            "Check that the daemons are running, or specify other nodes with --url or --config.");
    return ExitCodes.NO_ANSWER;
  }

  final int usageError(String message, Terminal terminal) {
    return Shared.usageError(name(), message, terminal);
  }
}
