package dev.regent.agent.cli.command.setup;

import dev.regent.agent.cli.Terminal;
import dev.regent.agent.cli.command.Prompt;
import dev.regent.agent.cli.syntax.Arguments;
import dev.regent.agent.cli.syntax.InputFile;
import dev.regent.agent.cli.syntax.Option;
import dev.regent.agent.tool.setup.JoinToken;
import java.io.IOException;
import java.util.Optional;

/** Reads the join token that another machine has printed. */
final class JoinTokenPrompt {
  static final Option FILE =
      Option.value(
          "--token-file",
          "FILE",
          "Read the join token from this file instead of prompting for it.");

  private JoinTokenPrompt() {}

  static String read(String first, Prompt answers, Arguments arguments, Terminal terminal)
      throws IOException, Prompt.Missing {
    Optional<String> file = arguments.value(FILE.name());
    return file.isPresent()
        ? InputFile.token(terminal.directory().resolve(file.get()))
        : answers.ask(
            "Paste the join token that %s printed for this machine:".formatted(first), terminal);
  }

  static JoinToken parse(String text, String first) throws Prompt.Missing {
    return JoinToken.parse(text)
        .orElseThrow(() ->
            new Prompt.Missing(
                ("the join token is invalid; copy the whole line that %s"
                        + " printed, which starts with data- or witness-")
                    .formatted(first)));
  }
}
