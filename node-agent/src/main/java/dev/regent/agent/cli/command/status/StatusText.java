package dev.regent.agent.cli.command.status;

import dev.regent.agent.cli.client.JsonObject;
import dev.regent.agent.cli.terminal.Colour;
import dev.regent.agent.cli.terminal.Styled;
import dev.regent.agent.cli.terminal.Table;
import dev.regent.agent.cli.terminal.Text;
import dev.regent.agent.cli.terminal.Units;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats the status of a database cluster. Stale information is always marked as stale. */
public final class StatusText {
  private final JsonObject status;
  private final List<String> ailing;

  /**
   * Creates the formatter for a status.
   *
   * @param ailing each voter whose replica of the ledger is down, with the reason
   */
  StatusText(JsonObject status, List<String> ailing) {
    this.status = status;
    this.ailing = List.copyOf(ailing);
  }

  /** Returns the whole status. The table of nodes drops columns to fit into {@code columns}. */
  public Text text(int columns) {
    Table nodes =
        new NodeTable(status)
            .table()
            .within(columns, "ENDPOINT", "LSN", "LEASE", "TL", "LAST SEEN");
    return headline()
        .add(facts())
        .blankLine()
        .add(nodes.lines())
        .blankLine()
        .add(new VoterTable(status).table().lines())
        .add(ZoneTable.of(status).table())
        .add(HealthTable.summary(status))
        .add(status.object("pooler").map(PoolerTable::of).orElseGet(Text::new))
        .add(remarks());
  }

  Text headline() {
    Styled name = new Styled(status.shown("name"), Colour.BOLD);
    if (!status.is("quorum")) {
      return new Text()
          .line(
              name,
              Styled.plain(": "),
              new Styled("no quorum, so the current primary is unknown", Colour.BAD));
    }
    return new Text()
        .line(
            name,
            Styled.plain(": %s%s, ".formatted(status.shown("phaseText"), trouble())),
            status.is("redundant")
                ? new Styled("redundant", Colour.GOOD)
                : new Styled("not redundant", Colour.WARN),
            ZoneTable.of(status).answer());
  }

  /**
   * Returns a remark for the headline if the primary does not report, or if its clients cannot
   * work. The ledger names a primary even then, so the headline would otherwise suggest that all is
   * well.
   */
  private String trouble() {
    return status.objects("nodes").stream()
        .filter(node -> node.text("node").equals(status.text("primary")))
        .filter(_ -> status.shown("phase").equals("primary"))
        .findFirst()
        .flatMap(node ->
            node.is("reportFresh") ? NodeTable.hindrance(node) : Optional.of("is not reporting"))
        .map(" but "::concat)
        .orElse("");
  }

  private Text facts() {
    Table table = Table.withoutHeader();
    table.row("  replication mode", status.shown("mode"));
    table.row("  synchronous standbys", sync());
    status.object("witnessWal").ifPresent(one -> table.row("  witness WAL", one.shown("text")));
    profile(status).ifPresent(text -> table.row("  profile", text));
    table.row("  timeline", status.shown("timeline"));
    table.row(
        "  phase",
        "%s (ledger revision %s, fencing token %s)"
            .formatted(status.shown("phase"), status.shown("revision"), status.shown("token")));
    table.row(
        "  coordinator",
        "%s (this status was answered by %s)"
            .formatted(status.text("leader").orElse("none"), status.shown("answeredBy")));
    if (!status.objects("membership").isEmpty()) {
      table.row("  daemons", membership());
    }
    status.object("backups").ifPresent(backups -> BackupFacts.addTo(table, backups));
    return table.lines();
  }

  /** Returns the Akka Cluster state of each voter's daemon, and when Akka last marked it down. */
  private String membership() {
    return status.objects("membership").stream()
        .map(StatusText::member)
        .collect(Collectors.joining(", "));
  }

  /** Describes one daemon. One that the API calls absent may be running, as just after a start. */
  private static String member(JsonObject member) {
    String state = member.shown("state");
    return "%s %s%s"
        .formatted(
            member.shown("node"),
            state.equals("absent") ? "not joined" : state,
            member
                .number("downedAgoMs")
                .map(Units::ago)
                .map(state.equals("downed") ? " %s"::formatted : " (downed %s)"::formatted)
                .orElse(""));
  }

  /** Returns the timing profile and the length of its lease, unless an older release answered. */
  public static Optional<String> profile(JsonObject status) {
    return status
        .object("lease")
        .map(lease ->
            "%s, with a lease of %s"
                .formatted(lease.shown("profile"), Units.time(lease.number("ttlMs").orElse(0L))));
  }

  private String sync() {
    String rule = status.object("sync").flatMap(sync -> sync.text("rule")).orElse("");
    return rule.isEmpty() ? "none" : rule;
  }

  Text remarks() {
    Text text = new Text();
    if (!status.is("quorum")) {
      text.blankLine()
          .line(new Styled("NO QUORUM: " + status.shown("quorumReason"), Colour.BAD))
          .line(
              "This is the last state that node %s knew (%s). It may be out of date."
                  .formatted(status.shown("answeredBy"), status.shown("phaseText")));
    }
    lines(text, "waiting", status.text("waitingForText").stream().toList());
    lines(text, "planned changes wait", status.texts("plannedChangesWaitFor"));
    lines(
        text,
        "scheduled",
        status.objects("scheduled").stream().map(StatusText::scheduled).toList());
    lines(text, "restore", status.object("restore").map(ProgressText::stage).stream().toList());
    lines(
        text,
        "upgrade",
        status.object("upgrade").filter(one -> one.is("running")).map(ProgressText::stage).stream()
            .toList());
    lines(text, "under way", otherActivities());
    lines(text, "not redundant", status.texts("notRedundantBecause"));
    lines(text, "zones", ZoneTable.of(status).remarks());
    lines(
        text,
        "problem",
        Stream.concat(status.texts("problems").stream(), ailing.stream()).toList());
    return text;
  }

  /**
   * Describes the work in progress that the status lists, and the progress of each streaming
   * standby that is catching up. Work that the headline or another remark already shows, such as a
   * role change or a restore, is left out.
   */
  private List<String> otherActivities() {
    return Stream.concat(
            status.objects("activities").stream()
                .filter(one ->
                    !one.shown("kind").matches("role-change|following|pause|restore|upgrade"))
                .map(one -> one.shown("text")),
            status.objects("nodes").stream()
                .filter(NodeTable::isCatchingUpByStream)
                .flatMap(node ->
                    ProgressText.of(node).map(it -> node.shown("node") + " is " + it).stream()))
        .toList();
  }

  private static String scheduled(JsonObject one) {
    return "%s%s at %s, operation %s, by %s"
        .formatted(
            one.shown("command"),
            one.text("node").map(" (%s)"::formatted).orElse(""),
            one.shown("at"),
            one.shown("operation"),
            one.shown("by"));
  }

  private static void lines(Text text, String label, List<String> lines) {
    if (!lines.isEmpty()) {
      text.blankLine();
    }
    lines.forEach(line -> text.labelled(label, line));
  }
}
