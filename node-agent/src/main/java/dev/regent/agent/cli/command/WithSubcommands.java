package dev.regent.agent.cli.command;

import dev.regent.agent.cli.SubCommand;
import dev.regent.agent.cli.Terminal;
import dev.regent.agent.cli.syntax.HelpText;
import dev.regent.agent.cli.syntax.Syntax;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A command that has subcommands, and that runs {@code plain} if none is named.
 *
 * @param isEarlierForm recognizes arguments that are meant for {@code plain} although their first
 *     word is the name of a subcommand, as in {@code regent token list --role reader}, which
 *     creates a token named "list"
 */
public record WithSubcommands(
    ParsedCommand plain, List<? extends ParsedCommand> parts, Predicate<List<String>> isEarlierForm)
    implements SubCommand {
  @Override
  public String name() {
    return plain.name();
  }

  @Override
  public String summary() {
    return plain.summary();
  }

  @Override
  public String usage() {
    return HelpText.usage(forms());
  }

  @Override
  public List<Syntax> forms() {
    return Stream.concat(Stream.of(plain), parts.stream()).map(ParsedCommand::syntax).toList();
  }

  @Override
  public int run(List<String> arguments, Terminal terminal) {
    return parts.stream()
        .filter(part ->
            !arguments.isEmpty()
                && part.name().equals(name() + " " + arguments.getFirst())
                && !isEarlierForm.test(arguments))
        .findFirst()
        .map(part -> part.run(arguments.subList(1, arguments.size()), terminal))
        .orElseGet(() -> plain.run(arguments, terminal));
  }
}
