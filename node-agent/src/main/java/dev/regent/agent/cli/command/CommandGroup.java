package dev.regent.agent.cli.command;

import dev.regent.agent.cli.SubCommand;
import dev.regent.agent.cli.Terminal;
import dev.regent.agent.cli.syntax.CommonOptions;
import dev.regent.agent.cli.syntax.HelpText;
import dev.regent.agent.cli.syntax.SpellingSuggestions;
import dev.regent.agent.cli.syntax.Syntax;
import java.util.List;
import java.util.Optional;

/** A command with subcommands, such as {@code regent settings show}. */
public record CommandGroup(String name, String summary, List<? extends ParsedCommand> parts)
    implements SubCommand {
  @Override
  public String usage() {
    return HelpText.usage(forms());
  }

  @Override
  public List<Syntax> forms() {
    return parts.stream().map(ParsedCommand::syntax).toList();
  }

  @Override
  public int run(List<String> arguments, Terminal terminal) {
    List<String> words = parts.stream().map(this::word).toList();
    String word = arguments.isEmpty() ? "" : arguments.getFirst();
    Optional<? extends ParsedCommand> part =
        parts.stream().filter(one -> word(one).equals(word)).findFirst();
    if (part.isEmpty()) {
      String got =
          word.isEmpty() ? "" : ", got: " + word + SpellingSuggestions.suggestion(word, words);
      return CommonOptions.usageError(
          name, "expected one of " + String.join(", ", words) + got, terminal.escaping());
    }
    return part.get().run(arguments.subList(1, arguments.size()), terminal);
  }

  private String word(ParsedCommand part) {
    return part.name().substring(name.length() + 1);
  }
}
