package dev.regent.agent.cli;

import dev.regent.agent.cli.syntax.Syntax;
import java.util.List;

/**
 * One command of {@code regent}.
 *
 * <p>Other modules add commands by listing public classes with public no-argument constructors in
 * {@code META-INF/services/dev.regent.agent.cli.SubCommand}.
 */
public interface SubCommand {
  /** Returns the name, which consists of lowercase letters and dashes. */
  String name();

  /** Returns one line for the list of all commands. */
  String summary();

  /** Returns what {@code regent help NAME} prints. */
  String usage();

  /**
   * Returns the syntax of each form of the command, such as one for each subcommand. The shell
   * completion offers their options. The list may be empty.
   */
  default List<Syntax> forms() {
    return List.of();
  }

  /** Runs the command, and returns one of {@link ExitCodes}. */
  int run(List<String> arguments, Terminal terminal);
}
