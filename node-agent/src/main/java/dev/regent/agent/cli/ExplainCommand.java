package dev.regent.agent.cli;

import dev.regent.agent.cli.Explanations.Explanation;
import java.util.List;
import java.util.stream.Stream;

/** {@code regent explain [CODE]}; for a code no node is asked. */
final class ExplainCommand extends ParsedCommand {
  private static final Option CODES = Option.flag("--codes", "lists all codes");
  private static final Option DOCUMENT =
      Option.flag("--document", "prints all of them as docs/codes.md has them");
  private static final Syntax SYNTAX =
      new Syntax(
          "explain",
          """
          Says why the database is as it is, what a failover waits for, and who could take over.
          With a code of --json, a metric or a log: what that means, and what to do.\
          """,
          Stream.concat(Stream.of(CODES, DOCUMENT), Shared.REACHING.stream()).toList(),
          "[CODE]");

  ExplainCommand() {
    super(SYNTAX, "why things are as they are, or what a code means, and what to do");
  }

  @Override
  int run(Arguments arguments, Terminal terminal) {
    List<String> codes = arguments.all(Syntax.OPERANDS);
    if (codes.size() > 1) {
      return usageError("one code at a time, got: " + String.join(" ", codes), terminal);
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
          "there is no code %s%s".formatted(code, Similar.suggestion(code, known)), terminal);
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
