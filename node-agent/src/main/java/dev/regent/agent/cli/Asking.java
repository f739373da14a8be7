package dev.regent.agent.cli;

import java.util.Optional;
import java.util.function.Function;

/** The way to a database that most commands share: options, nodes, database. */
abstract class Asking extends ParsedCommand {
  Asking(Syntax syntax, String summary) {
    super(syntax, summary);
  }

  /** What a command works with. */
  record Request(Arguments arguments, Nodes nodes, Terminal terminal) {
    boolean json() {
      return arguments.has(Shared.JSON.name());
    }
  }

  /** Does the work on the database that was chosen. */
  abstract int run(Request request, Choice.Made.One database);

  /** Several databases, and none named: most commands refuse to guess. */
  int runOnSeveral(Request request, Choice.Made.Several several) {
    return usageError(
        "there are several database clusters; select one with --database: "
            + String.join(", ", several.names()),
        request.terminal());
  }

  /** Prints what {@code text} makes of the status; gives the exit code. */
  final int showStatus(Request request, Choice.Made.One database, Function<Json, Text> text) {
    Optional<Nodes.Read> status = request.nodes().read(database.path());
    if (status.isEmpty()) {
      return noAnswer(request.nodes().failures(), request.terminal());
    }
    request.terminal().print(text.apply(status.get().json()));
    return status.get().quorum() ? ExitCodes.OK : ExitCodes.NO_ANSWER;
  }

  /** Empty when the arguments make sense. */
  String problem(Arguments arguments) {
    return "";
  }

  @Override
  final int run(Arguments arguments, Terminal terminal) {
    String problem = problem(arguments);
    return problem.isEmpty() ? resolve(arguments, terminal) : usageError(problem, terminal);
  }

  private int resolve(Arguments arguments, Terminal terminal) {
    return switch (Addresses.of(arguments, terminal)) {
      case Addresses.Found.Bad bad -> usageError(bad.message(), terminal);
      case Addresses.Found.Good good ->
          choose(new Request(arguments, new Nodes(good.http(), good.nodes()), terminal));
    };
  }

  private int choose(Request request) {
    return switch (Choice.of(request.arguments(), request.nodes())) {
      case Choice.Made.One one -> run(request, one);
      case Choice.Made.Several several -> runOnSeveral(request, several);
      case Choice.Made.Unknown unknown -> usageError(unknown.message(), request.terminal());
      case Choice.Made.NoAnswer(var failures) -> noAnswer(failures, request.terminal());
    };
  }
}
