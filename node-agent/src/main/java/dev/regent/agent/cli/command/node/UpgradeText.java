package dev.regent.agent.cli.command.node;

import dev.regent.agent.cli.client.JsonBuilder;
import dev.regent.agent.cli.command.node.UpgradePlan.Node;
import dev.regent.agent.cli.terminal.Table;
import dev.regent.agent.cli.terminal.Text;
import java.util.Locale;

/** Formats an upgrade plan as text or JSON. */
record UpgradeText(UpgradePlan plan) {
  private static final String RESTART = "systemctl restart regent";

  Text text() {
    Table table = Table.withHeader("NODE", "ROLE", "RELEASE", "NEXT STEP");
    for (Node node : plan.nodes()) {
      table.row(node.name(), word(node.role()), node.release().orElse("unknown"), toDo(node));
    }
    Text text = new Text().line(headline()).blankLine().add(table.lines());
    if (!plan.inTheWay().isEmpty()) {
      text.blankLine();
    }
    plan.inTheWay().forEach(why -> text.labelled("not yet", why));
    return text;
  }

  private String headline() {
    String next =
        plan.next()
            .map(node ->
                "upgrade %s next%s"
                    .formatted(node.name(), plan.inTheWay().isEmpty() ? "" : ", but not yet"))
            .orElse("all nodes run this release");
    return "%s: %s".formatted(plan.release(), next);
  }

  private String toDo(Node node) {
    return switch (node.step()) {
      case DONE -> "nothing";
      case RESTART -> RESTART;
      case SWITCHOVER ->
          String.join(", ", node.primaryOf().stream().map(this::switchover).toList())
              + ", then "
              + RESTART;
    };
  }

  private String switchover(String database) {
    boolean several =
        plan.nodes().stream().flatMap(node -> node.primaryOf().stream()).distinct().count() > 1;
    return "regent switchover" + (several ? " --database " + database : "");
  }

  /**
   * Returns an object with the fields {@code release}, {@code done}, {@code next}, {@code inTheWay}
   * and {@code nodes}.
   */
  String json() {
    JsonBuilder json = new JsonBuilder().text("release", plan.release());
    json.flag("done", plan.next().isEmpty());
    plan.next().ifPresentOrElse(node -> json.text("next", node.name()), () -> json.none("next"));
    return json.texts("inTheWay", plan.inTheWay())
        .objects("nodes", plan.nodes().stream().map(UpgradeText::json).toList())
        .end();
  }

  private static String json(Node node) {
    JsonBuilder json = new JsonBuilder().text("node", node.name()).text("role", word(node.role()));
    node.release()
        .ifPresentOrElse(release -> json.text("release", release), () -> json.none("release"));
    return json.text("step", word(node.step())).texts("primaryOf", node.primaryOf()).end();
  }

  private static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }
}
