package dev.regent.agent.cli.command.security;

import dev.regent.agent.cli.ExitCodes;
import dev.regent.agent.cli.Terminal;
import dev.regent.agent.cli.client.NodeActions;
import dev.regent.agent.cli.command.ParsedCommand;
import dev.regent.agent.cli.command.Prompt;
import dev.regent.agent.cli.syntax.Arguments;
import dev.regent.agent.cli.syntax.CommonOptions;
import dev.regent.agent.cli.syntax.Option;
import dev.regent.agent.cli.syntax.Syntax;
import dev.regent.agent.linux.process.Failure;
import dev.regent.agent.service.trust.SecurityView;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/** A command that concerns the whole cluster, and so selects no database cluster. */
abstract class NodeActionCommand extends ParsedCommand {
  NodeActionCommand(Syntax syntax, String summary) {
    super(syntax, summary);
  }

  /** Returns the command's own options, followed by those that select the nodes. */
  static List<Option> options(Option... own) {
    return Stream.concat(
            Stream.of(own),
            Stream.of(CommonOptions.CLUSTER, CommonOptions.URL, CommonOptions.CONFIG))
        .toList();
  }

  /**
   * Runs the command, and returns the exit code. A {@link Prompt.Missing} is reported as a usage
   * error.
   */
  abstract int perform(Arguments arguments, Terminal terminal) throws IOException, Prompt.Missing;

  @Override
  protected final int run(Arguments arguments, Terminal terminal) {
    try {
      return perform(arguments, terminal);
    } catch (Prompt.Missing wrong) {
      return usageError(String.valueOf(wrong.getMessage()), terminal);
    } catch (IOException failed) {
      terminal.err().printf("regent %s: %s%n", name(), Failure.describe(failed));
      return failed instanceof NodeActions.NoAnswer ? ExitCodes.NO_ANSWER : ExitCodes.FAILED;
    }
  }

  /**
   * Reports which nodes have not received a change to the keys, tokens or client names. It fails if
   * one of those nodes is running.
   */
  static int reportSpread(SecurityView view, Terminal terminal) throws IOException {
    view.unreachable()
        .forEach(node ->
            terminal
                .err()
                .printf("%s does not answer, and gets the change when it can be reached.%n", node));
    if (!view.behind().isEmpty()) {
      throw new IOException(
          ("the change is stored, but not in force on %s; check the log and the release of"
                  + " Regent there")
              .formatted(String.join(", ", view.behind())));
    }
    return ExitCodes.OK;
  }
}
