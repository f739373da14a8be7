package dev.regent.agent.cli.command.status;

import dev.regent.agent.cli.client.DatabaseSelection;
import dev.regent.agent.cli.client.JsonObject;
import dev.regent.agent.cli.command.DatabaseCommand;
import dev.regent.agent.cli.syntax.CommonOptions;
import dev.regent.agent.cli.syntax.Syntax;
import dev.regent.agent.cli.terminal.Styled;
import dev.regent.agent.cli.terminal.Table;
import dev.regent.agent.cli.terminal.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** {@code regent topology}: shows each standby below the node that it streams from. */
public final class TopologyCommand extends DatabaseCommand {
  public TopologyCommand() {
    super(
        new Syntax(
                "topology",
                """
                Show each standby below the node that it streams from. Scripts should use regent
                status --json.
                """,
                CommonOptions.REACHING)
            .withExamples("regent topology"),
        "Show the replication tree");
  }

  @Override
  protected int run(Request request, DatabaseSelection.Made.One database) {
    return showStatus(request, database, status -> text(status));
  }

  private static Text text(JsonObject status) {
    Table table = Table.withHeader("NODE", "ROLE", "POSTGRESQL", "LAG", "SYNC", "ENDPOINT");
    List<JsonObject> left = new ArrayList<>(status.objects("nodes"));
    while (!left.isEmpty()) {
      // The nodes report at different moments, so they can appear to stream from each other in a
      // cycle. Any remaining node is then taken as the root.
      JsonObject root =
          left.stream()
              .filter(node -> node.shown("role").equals("primary"))
              .findFirst()
              .or(() -> left.stream().filter(node -> source(node).isEmpty()).findFirst())
              .orElse(left.getFirst());
      add(table, root, left, "");
    }
    return new StatusText(status, List.of()).headline().blankLine().add(table.lines());
  }

  private static void add(Table table, JsonObject node, List<JsonObject> left, String indent) {
    left.remove(node);
    String role = node.shown("role");
    table.row(
        List.of(
            Styled.plain(indent + node.shown("node")),
            Styled.plain(role),
            role.equals("witness") ? Styled.plain("-") : NodeTable.postgres(node),
            Styled.plain(role.equals("standby") ? NodeTable.lag(node) : "-"),
            Styled.plain(node.is("syncMember") ? "yes" : "-"),
            Styled.plain(node.shown("endpoint"))));
    for (JsonObject next :
        left.stream().filter(one -> source(one).equals(node.text("node"))).toList()) {
      add(table, next, left, " ".repeat(indent.length()) + "+ ");
    }
  }

  private static Optional<String> source(JsonObject node) {
    return node.text("streamsFrom").filter(_ -> node.is("streaming") && node.is("reportFresh"));
  }
}
