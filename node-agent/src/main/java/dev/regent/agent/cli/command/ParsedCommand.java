package dev.regent.agent.cli.command;

import dev.regent.agent.cli.ExitCodes;
import dev.regent.agent.cli.SubCommand;
import dev.regent.agent.cli.Terminal;
import dev.regent.agent.cli.syntax.Arguments;
import dev.regent.agent.cli.syntax.CommonOptions;
import dev.regent.agent.cli.syntax.HelpText;
import dev.regent.agent.cli.syntax.Syntax;
import dev.regent.agent.cli.terminal.JsonToYamlStream;
import java.io.PrintStream;
import java.util.List;

/** A command with a syntax. It reports mistakes in its arguments before it does anything. */
public abstract class ParsedCommand implements SubCommand {
  private final Syntax syntax;
  private final String summary;

  protected ParsedCommand(Syntax syntax, String summary) {
    this.syntax = syntax;
    this.summary = summary;
  }

  /** Runs the command, and returns one of {@link ExitCodes}. */
  protected abstract int run(Arguments arguments, Terminal terminal);

  public final Syntax syntax() {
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
    return HelpText.usage(forms());
  }

  @Override
  public final List<Syntax> forms() {
    return List.of(syntax);
  }

  @Override
  public final int run(List<String> words, Terminal given) {
    Terminal terminal = given.escaping();
    return switch (syntax.parse(words)) {
      case Syntax.Parsed.Bad bad -> usageError(bad.message(), terminal);
      case Syntax.Parsed.Good(var arguments) ->
          arguments.has(CommonOptions.YAML.name())
              ? asYaml(arguments, terminal)
              : run(arguments, terminal);
    };
  }

  private int asYaml(Arguments arguments, Terminal terminal) {
    if (arguments.has(CommonOptions.JSON.name())) {
      return usageError("--json and --yaml cannot be used together", terminal);
    }
    arguments.add(CommonOptions.JSON.name(), "");
    try (PrintStream yaml = JsonToYamlStream.before(terminal.out())) {
      return run(arguments, terminal.printingTo(yaml));
    }
  }

  protected int noAnswer(List<String> failures, Terminal terminal) {
    terminal.err().println("regent %s: no node answered:".formatted(name()));
    failures.forEach(failure -> terminal.err().println("  " + failure));
    terminal
        .err()
        .println(
            "Check that the daemons are running, or specify other nodes with --url or --config.");
    return ExitCodes.NO_ANSWER;
  }

  protected int usageError(String message, Terminal terminal) {
    return CommonOptions.usageError(name(), message, terminal);
  }
}
