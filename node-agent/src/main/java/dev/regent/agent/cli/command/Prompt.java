package dev.regent.agent.cli.command;

import dev.regent.agent.cli.Terminal;
import dev.regent.agent.cli.syntax.Arguments;
import dev.regent.agent.cli.syntax.Option;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.Charset;
import java.util.Optional;

/** Prompts the user for values that a command's options do not provide. */
public record Prompt(BufferedReader in) {
  /** Thrown when an answer is missing or unusable. */
  public static final class Missing extends Exception {
    private static final long serialVersionUID = 1L;

    public Missing(String message) {
      super(message);
    }
  }

  /** Returns a prompt that reads this process's standard input. */
  public static Prompt ofProcess() {
    return new Prompt(
        new BufferedReader(new InputStreamReader(System.in, Charset.defaultCharset())));
  }

  /** Returns the option's value if it was given, and otherwise asks the question. */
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

  /** Asks a question, and returns one line of input without surrounding whitespace. */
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
