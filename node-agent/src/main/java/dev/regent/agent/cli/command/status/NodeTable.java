package dev.regent.agent.cli.command.status;

import dev.regent.agent.cli.client.JsonObject;
import dev.regent.agent.cli.terminal.Colour;
import dev.regent.agent.cli.terminal.Styled;
import dev.regent.agent.cli.terminal.Table;
import dev.regent.agent.cli.terminal.Units;
import dev.regent.protocol.report.WarningCode;
import dev.regent.protocol.text.ByteFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The table of data nodes in the status, and the text of its cells. */
record NodeTable(JsonObject status) {
  private static final long BACKLOG_SHOWN_BYTES = 16L << 20;

  Table table() {
    Table table =
        Table.withHeader(
            "NODE",
            "ROLE",
            "POSTGRESQL",
            "TL",
            "LSN",
            "LAG",
            "SYNC",
            "LEASE",
            "LAST SEEN",
            "ENDPOINT");
    for (JsonObject node : status.objects("nodes")) {
      if (!node.shown("role").equals("witness")) {
        table.row(node(node));
      }
    }
    return table;
  }

  /** Returns the node's role, its options and its current task. */
  private String role(JsonObject node) {
    List<String> words = new ArrayList<>(List.of(node.shown("role")));
    if (node.text("node").equals(status.text("readersAt"))) {
      words.add("for readers");
    }
    words.addAll(node.texts("tags"));
    node.text("task").ifPresent(words::add);
    return String.join(", ", words);
  }

  private List<Styled> node(JsonObject node) {
    boolean primary = node.shown("role").equals("primary");
    return List.of(
        Styled.plain(node.shown("node")),
        new Styled(role(node), primary ? Colour.BOLD : Colour.PLAIN),
        postgres(node),
        Styled.plain(node.shown("timeline")),
        Styled.plain(node.shown("flushed")),
        Styled.plain(primary ? "-" : lag(node)),
        Styled.plain(node.is("syncMember") ? "yes" : "-"),
        Styled.plain(lease(node)),
        Styled.plain(node.number("reportAgeMs").map(Units::ago).orElse("never")),
        Styled.plain(node.shown("endpoint")));
  }

  static String lag(JsonObject node) {
    return node.number("lagBytes")
        .filter(_ -> node.is("reportFresh"))
        .map(ByteFormat::of)
        .orElse("-");
  }

  /**
   * Describes the node's lease. For a node that no longer reports, the text is "was held", because
   * the lease expires by itself and may be gone.
   */
  private static String lease(JsonObject node) {
    if (node.text("leaseToken").isEmpty()) {
      return "-";
    }
    return node.is("reportFresh") ? "held" : "was held";
  }

  /**
   * Returns whether the node is a streaming standby that is catching up. The table cell of such a
   * standby shows the node that it streams from and its replay backlog. Its progress in catching up
   * is therefore printed below the table, and not in that cell.
   */
  static boolean isCatchingUpByStream(JsonObject node) {
    return node.is("streaming")
        && node.object("progress").filter(it -> it.shown("step").equals("catch-up")).isPresent();
  }

  static Styled postgres(JsonObject node) {
    if (!node.is("reportFresh")) {
      return new Styled("not reporting (was %s)".formatted(node.shown("postgres")), Colour.BAD);
    }
    Optional<String> step = ProgressText.of(node).filter(_ -> !isCatchingUpByStream(node));
    if (step.isPresent()) {
      return new Styled(step.get(), Colour.WARN);
    }
    return switch (node.shown("postgres")) {
      case "primary" ->
          node.is("writable") && node.is("open")
              ? serving(node)
              : new Styled(
                  node.is("agentPaused") ? "writable (paused)" : "not accepting clients",
                  Colour.WARN);
      case "standby" -> standby(node);
      case "starting" -> new Styled("starting", Colour.WARN);
      default -> new Styled(node.shown("postgres"), Colour.BAD);
    };
  }

  /**
   * Describes a standby, with its replay backlog if that would delay a promotion. A standby that is
   * configured to delay its replay always has a backlog, and might not stream until it has applied
   * that backlog. For such a standby, neither condition is marked as a problem.
   */
  private static Styled standby(JsonObject node) {
    boolean streams = node.is("streaming");
    boolean isDelayed = node.number("delayMs").isPresent();
    String text =
        streams ? "streaming from " + node.shown("streamsFrom") : "standby, not streaming";
    Optional<String> backlog =
        node.number("backlogBytes")
            .filter(bytes -> bytes > BACKLOG_SHOWN_BYTES && !isDelayed)
            .map(bytes ->
                ", %s to replay (%s)"
                    .formatted(
                        ByteFormat.of(bytes),
                        node.number("backlogMs").map(Units::time).orElse("time unknown")));
    boolean isWell = (streams || isDelayed) && backlog.isEmpty() && ProgressText.of(node).isEmpty();
    return new Styled(text + backlog.orElse(""), isWell ? Colour.GOOD : Colour.WARN);
  }

  private static Styled serving(JsonObject primary) {
    return hindrance(primary)
        .map(text -> new Styled(text, Colour.BAD))
        .orElse(new Styled("writable", Colour.GOOD));
  }

  /** Returns what keeps the clients of a writable primary from working. */
  static Optional<String> hindrance(JsonObject primary) {
    return primary.objects("warnings").stream()
        .flatMap(one -> WarningCode.hindrance(one.shown("code")).stream())
        .findFirst();
  }
}
