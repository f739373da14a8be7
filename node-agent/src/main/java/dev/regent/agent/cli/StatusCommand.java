package dev.regent.agent.cli;

import java.net.URI;
import java.util.List;
import java.util.Optional;

/** {@code regent status}. */
final class StatusCommand extends Asking {
  private static final String OPEN =
      "open: this cluster is not secured, so anyone who can reach its ports can control it; see"
          + " regent help security";

  StatusCommand() {
    super(
        new Syntax(
                "status",
                """
                Show which node is the primary, the state of each node, and whether the cluster is
                redundant, which means that it would survive another failure. If there are several
                database clusters and you select none, show one line for each.

                On a terminal, columns are omitted so that the table fits into 80 characters, or
                into COLUMNS if that is set. Output to a pipe has all columns.
                """,
                Shared.with())
            .withExamples("regent status"),
        "Show the primary and the state of each node");
  }

  @Override
  int run(Request request, Choice.Made.One database) {
    Optional<Nodes.Read> status = request.nodes().read(database.path());
    if (status.isEmpty()) {
      return noAnswer(request.nodes().failures(), request.terminal());
    }
    if (request.json()) {
      request.terminal().printJson(status.get().body());
    } else {
      List<String> ailing = ailing(request.nodes(), database, status.get().json());
      Text text = new StatusText(status.get().json(), ailing).text(request.terminal().columns());
      print(text, status.get(), request.terminal());
    }
    return code(status.get());
  }

  /** Only an open cluster serves its status over plain HTTP. On loopback that needs no warning. */
  static boolean isOpen(URI node) {
    return "http".equals(node.getScheme()) && !node.getHost().matches("127\\..*|localhost");
  }

  /** Asks reachable voters why their replica is down, which the other nodes cannot know. */
  private static List<String> ailing(Nodes nodes, Choice.Made.One database, Json status) {
    if (status.is("redundant")) {
      return List.of();
    }
    List<String> voters =
        status.objects("voters").stream().map(voter -> voter.shown("node")).toList();
    return nodes.readSoon(Nodes.BASE).stream()
        .map(Nodes.Read::json)
        .filter(told -> voters.contains(told.shown("answeredBy")))
        .flatMap(told ->
            told.objects("databases").stream()
                .filter(one -> one.shown("name").equals(database.name()))
                .filter(one -> one.shown("phase").equals("unknown"))
                .map(one -> told.shown("answeredBy") + ": " + one.shown("quorumReason")))
        .toList();
  }

  @Override
  int runOnSeveral(Request request, Choice.Made.Several several) {
    Table table =
        Table.withHeader(
            "DATABASE", "PHASE", "PRIMARY", "REDUNDANT", "QUORUM", "MODE", "COORDINATOR");
    for (Json one : several.list().json().objects("databases")) {
      table.row(
          one.shown("name"),
          one.shown("phase"),
          one.is("quorum") ? one.shown("primary") : "unknown",
          one.is("redundant") ? "yes" : "no",
          one.is("quorum") ? "yes" : "no",
          one.shown("mode"),
          one.shown("leader"));
    }
    if (request.json()) {
      request.terminal().printJson(several.list().body());
    } else {
      print(table.lines(), several.list(), request.terminal());
    }
    return code(several.list());
  }

  private static void print(Text text, Nodes.Read read, Terminal terminal) {
    terminal.print(isOpen(read.node()) ? text.blankLine().line(OPEN) : text);
  }

  private static int code(Nodes.Read read) {
    return read.quorum() ? ExitCodes.OK : ExitCodes.NO_ANSWER;
  }
}
