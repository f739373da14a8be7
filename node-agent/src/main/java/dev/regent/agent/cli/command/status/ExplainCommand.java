package dev.regent.agent.cli.command.status;

import dev.regent.agent.cli.ExitCodes;
import dev.regent.agent.cli.Terminal;
import dev.regent.agent.cli.command.ParsedCommand;
import dev.regent.agent.cli.command.status.Explanations.Explanation;
import dev.regent.agent.cli.syntax.Arguments;
import dev.regent.agent.cli.syntax.CommonOptions;
import dev.regent.agent.cli.syntax.Option;
import dev.regent.agent.cli.syntax.SpellingSuggestions;
import dev.regent.agent.cli.syntax.Syntax;
import dev.regent.agent.cli.terminal.Table;
import java.util.List;
import java.util.stream.Stream;

/**
 * {@code regent explain [CODE]}: explains the current state or, without contacting a node, a code.
 */
public final class ExplainCommand extends ParsedCommand {
  private static final Option CODES = Option.flag("--codes", "List all codes.");
  private static final Option DOCUMENT =
      Option.flag("--document", "Print the explanations of all codes as Markdown.");
  private static final Syntax SYNTAX =
      new Syntax(
              "explain",
              """
              Explain the current state of the database cluster: what a failover is waiting for,
              which problems exist, and which standbys could take over. Checking the standbys
              requires the operator role.

              With a code from JSON output, a metric or a log, explain what the code means and
              what to do. This contacts no node.
              """,
              Stream.concat(Stream.of(CODES, DOCUMENT), CommonOptions.REACHING.stream()).toList(),
              "[CODE]")
          .withExamples("regent explain", "regent explain waiting-for-slots");

  public ExplainCommand() {
    super(SYNTAX, "Explain the current state, or a status code");
  }

  @Override
  protected int run(Arguments arguments, Terminal terminal) {
    List<String> codes = arguments.all(Syntax.OPERANDS);
    if (codes.size() > 1) {
      return usageError("expected one code, got: " + String.join(" ", codes), terminal);
    }
    if (!codes.isEmpty()) {
      return explain(codes.getFirst(), terminal);
    }
    if (!arguments.has(DOCUMENT.name()) && !arguments.has(CODES.name())) {
      return new ExplainStatus(SYNTAX).run(arguments, terminal);
    }
    terminal.out().print(arguments.has(DOCUMENT.name()) ? Explanations.document() : list());
    return ExitCodes.OK;
  }

  private int explain(String code, Terminal terminal) {
    List<Explanation> meanings = Explanations.of(code);
    if (meanings.isEmpty()) {
      List<String> known = Explanations.all().stream().map(Explanation::code).toList();
      return usageError(
          "unknown code %s%s".formatted(code, SpellingSuggestions.suggestion(code, known)),
          terminal);
    }
    meanings.forEach(meaning -> terminal.print(meaning.text()));
    return ExitCodes.OK;
  }

  private static String list() {
    Table table = Table.withoutHeader();
    Explanations.all().forEach(one -> table.row(one.code(), one.kind()));
    return table.text(false);
  }
}
