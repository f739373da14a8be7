package dev.regent.agent.cli;

import dev.regent.agent.cli.Table.Cell;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** {@code regent topology}: each standby below the node that it streams from. */
final class TopologyCommand extends Asking {
  TopologyCommand() {
    super(
        new Syntax(
            "topology",
            "Shows who streams from whom, as a tree. Scripts read regent status --json.",
            Shared.REACHING),
        "who streams from whom");
  }

  @Override
  int run(Request request, Choice.Made.One database) {
    return showStatus(request, database, status -> text(status, request.terminal().colour()));
  }

  private static String text(Json status, boolean colour) {
    Table table = Table.withHeader("NODE", "ROLE", "POSTGRESQL", "LAG", "SYNC", "ENDPOINT");
    List<Json> left = new ArrayList<>(status.objects("nodes"));
    while (!left.isEmpty()) {
      // Reports of different moments may make a circle, in which anybody can be first.
      Json root =
          left.stream()
              .filter(node -> node.shown("role").equals("primary"))
              .findFirst()
              .or(() -> left.stream().filter(node -> source(node).isEmpty()).findFirst())
              .orElse(left.getFirst());
      add(table, root, left, "");
    }
    return new StatusText(status, List.of(), colour).headline() + "\n\n" + table.text(colour);
  }

  private static void add(Table table, Json node, List<Json> left, String indent) {
    left.remove(node);
    String role = node.shown("role");
    table.row(
        List.of(
            Cell.plain(indent + node.shown("node")),
            Cell.plain(role),
            role.equals("witness") ? Cell.plain("-") : StatusText.postgres(node),
            Cell.plain(role.equals("standby") ? StatusText.lag(node) : "-"),
            Cell.plain(node.is("syncMember") ? "yes" : "-"),
            Cell.plain(node.shown("endpoint"))));
    for (Json next : left.stream().filter(one -> source(one).equals(node.text("node"))).toList()) {
      add(table, next, left, " ".repeat(indent.length()) + "+ ");
    }
  }

  private static Optional<String> source(Json node) {
    return node.text("streamsFrom").filter(_ -> node.is("streaming") && node.is("reportFresh"));
  }
}
