package dev.regent.agent.cli.command;

import dev.regent.agent.cli.Terminal;
import dev.regent.agent.cli.syntax.Arguments;
import dev.regent.agent.cli.syntax.Option;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.Charset;
import java.util.Optional;

/** What a command is not told by its options, it asks whoever gave it. */
public record Prompt(BufferedReader in) {
  /** Nobody answers, or not so that it can be used. */
  public static final class Missing extends Exception {
    private static final long serialVersionUID = 1L;

    public Missing(String message) {
      super(message);
    }
  }

  /** From this process's standard input. */
  public static Prompt ofProcess() {
    return new Prompt(
        new BufferedReader(new InputStreamReader(System.in, Charset.defaultCharset())));
  }

  /** The option's value, or the answer to the question. */
  public String of(Arguments arguments, Option option, String question, Terminal terminal)
      throws Missing {
    Optional<String> given = arguments.value(option.name());
    if (given.isPresent()) {
      return given.get();
    }
    try {
      return ask(question, terminal);
    } catch (Missing nobody) {
      throw new Missing(
          "%s is required when there is no input to prompt from".formatted(option.form()));
    }
  }

  /** Asks a question and returns whether the answer is yes. No answer counts as no. */
  public boolean confirm(String question, Terminal terminal) {
    try {
      return ask(question + " [y/N]", terminal).matches("(?i)y|yes");
    } catch (Missing noAnswer) {
      return false;
    }
  }

  /** One line, without the blanks around it. */
  public String ask(String question, Terminal terminal) throws Missing {
    terminal.out().printf("%s ", question);
    terminal.out().flush();
    try {
      return Optional.ofNullable(in.readLine())
          .map(String::strip)
          .filter(line -> !line.isEmpty())
          .orElseThrow(() -> new Missing("no answer was given to the prompt: " + question));
    } catch (IOException closed) {
      throw new Missing("no answer was given to the prompt: " + question);
    }
  }
}
