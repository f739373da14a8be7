package dev.regent.simulation.command;

import dev.regent.agent.cli.syntax.Arguments;
import dev.regent.agent.cli.syntax.Syntax;
import java.util.List;
import java.util.Optional;

/** The arguments of a command of this module, with checks of their values. */
public record CommandWords(Arguments arguments) {
  /** The command line is wrong. */
  public static final class Wrong extends Exception {
    private static final long serialVersionUID = 1L;

    public Wrong(String message) {
      super(message);
    }
  }

  /** Parses the words that follow the command's name. */
  public static CommandWords of(Syntax syntax, List<String> words) throws Wrong {
    return of(syntax, syntax.parseLeniently(words));
  }

  /** Returns the parsed arguments, or throws {@link Wrong} if they are invalid. */
  public static CommandWords of(Syntax syntax, Syntax.Parsed parsed) throws Wrong {
    return switch (parsed) {
      case Syntax.Parsed.Good(var arguments) -> new CommandWords(arguments);
      case Syntax.Parsed.Bad(var message) ->
          throw new Wrong(message + "; see regent help " + syntax.command());
    };
  }

  /** Returns the operands, in order. */
  public List<String> plain() {
    return arguments.all(Syntax.OPERANDS);
  }

  public boolean has(String option) {
    return arguments.has(option);
  }

  public Optional<String> text(String option) {
    return arguments.value(option);
  }

  /**
   * Returns the option's value, or {@code otherwise} if the option is absent. The value must be a
   * number from {@code least} to {@code most}.
   */
  public long between(String option, long otherwise, long least, long most) throws Wrong {
    long number = number(option, otherwise);
    if (number < least || number > most) {
      throw new Wrong("%s must be %d to %d, got: %d".formatted(option, least, most, number));
    }
    return number;
  }

  /**
   * Returns the option's value, which must be a number, or {@code otherwise} if the option is
   * absent.
   */
  public long number(String option, long otherwise) throws Wrong {
    String word = text(option).orElse(String.valueOf(otherwise));
    if (!word.matches("[0-9]{1,12}")) {
      throw new Wrong("%s must be a number, got: %s".formatted(option, word));
    }
    return Long.parseLong(word);
  }
}
