package dev.regent.agent.cli;

import java.net.URI;
import java.util.List;
import java.util.Optional;

/** {@code regent status}. */
final class StatusCommand extends Asking {
  private static final String OPEN =
      "open: whoever reaches the nodes' ports commands this cell; keys end that: regent help key";

  StatusCommand() {
    super(
        new Syntax(
            "status",
            "Shows who is primary, how each node does, and whether one more failure would be"
                + " survived.\nAll databases in short when there are several and none is named.",
            Shared.with()),
        "who is primary, and how each node does");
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

  /** Only an open cell says its status in plain HTTP; one on loopback has no strangers. */
  static boolean isOpen(URI node) {
    return "http".equals(node.getScheme()) && !node.getHost().matches("127\\..*|localhost");
  }

  /** Why voters take no part whose daemons can be reached: to the others they are only silent. */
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
        Table.withHeader("DATABASE", "PHASE", "PRIMARY", "REDUNDANT", "QUORUM", "MODE", "LEADER");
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
