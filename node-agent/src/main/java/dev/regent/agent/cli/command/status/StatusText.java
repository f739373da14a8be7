package dev.regent.agent.cli.command.status;

import dev.regent.agent.cli.client.JsonObject;
import dev.regent.agent.cli.terminal.Colour;
import dev.regent.agent.cli.terminal.Styled;
import dev.regent.agent.cli.terminal.Table;
import dev.regent.agent.cli.terminal.Text;
import dev.regent.agent.cli.terminal.Units;
import dev.regent.protocol.report.WarningCode;
import dev.regent.protocol.text.ByteFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats the status of a database cluster. Stale information is always marked as stale. */
public final class StatusText {
  /**
   * The age from which the report of a lease grant is shown as stale. Voters report their grants to
   * the coordinator with every heartbeat.
   */
  private static final long OLD_MILLIS = 3_000;

  private static final long BACKLOG_SHOWN_BYTES = 16L << 20;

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
    Table nodes = nodes().within(columns, "ENDPOINT", "LSN", "LEASE", "TL", "LAST SEEN");
    return headline()
        .add(facts())
        .blankLine()
        .add(nodes.lines())
        .blankLine()
        .add(voters().lines())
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
   * Returns the headline's remark if the primary does not report or its clients cannot work. The
   * ledger names a primary even then.
   */
  private String trouble() {
    return status.objects("nodes").stream()
        .filter(node -> node.text("node").equals(status.text("primary")))
        .filter(_ -> status.shown("phase").equals("primary"))
        .findFirst()
        .flatMap(node -> node.is("reportFresh") ? hindrance(node) : Optional.of("is not reporting"))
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
        .map(member ->
            "%s %s%s"
                .formatted(
                    member.shown("node"),
                    member.shown("state"),
                    member
                        .number("downedAgoMs")
                        .map(Units::ago)
                        .map(
                            member.shown("state").equals("downed")
                                ? " %s"::formatted
                                : " (downed %s)"::formatted)
                        .orElse("")))
        .collect(Collectors.joining(", "));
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

  private Table nodes() {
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

  /** Describes the progress of copying files, from a {@code copy} object of the status. */
  public static String copying(JsonObject copy) {
    return "copying, %s %%%s"
        .formatted(
            copy.shown("percent"),
            copy.number("leftMs").map(Units::time).map(" (%s left)"::formatted).orElse(""));
  }

  /** Describes a node's long step, such as a recovery. Release 0.4.0 shows only a {@code copy}. */
  public static Optional<String> progress(JsonObject node) {
    return node.object("progress")
        .map(step -> step.shown("text"))
        .or(() -> node.object("copy").map(StatusText::copying))
        .filter(_ -> node.is("reportFresh"));
  }

  /**
   * Returns whether the node is a streaming standby that is catching up. The table shows such a
   * standby's source and backlog, so its progress gets a line below the table.
   */
  private static boolean isCatchingUpByStream(JsonObject node) {
    return node.is("streaming")
        && node.object("progress").filter(it -> it.shown("step").equals("catch-up")).isPresent();
  }

  static Styled postgres(JsonObject node) {
    if (!node.is("reportFresh")) {
      return new Styled("not reporting (was %s)".formatted(node.shown("postgres")), Colour.BAD);
    }
    Optional<String> step = progress(node).filter(_ -> !isCatchingUpByStream(node));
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
   * Describes a standby, with its replay backlog if that would delay a promotion. A delayed standby
   * always has a backlog, and may not stream until it has applied it.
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
    boolean isWell = (streams || isDelayed) && backlog.isEmpty() && progress(node).isEmpty();
    return new Styled(text + backlog.orElse(""), isWell ? Colour.GOOD : Colour.WARN);
  }

  private Table voters() {
    Table table = Table.withHeader("VOTER", "ROLE", "LAST CONTACT", "REVISION", "LEASE GRANT");
    for (JsonObject voter : status.objects("voters")) {
      table.row(
          voter.shown("node"),
          (voter.is("witness") ? "witness" : "data") + (voter.is("leader") ? ", coordinator" : ""),
          contact(voter),
          voter.shown("acceptedRevision"),
          voter.object("slot").filter(_ -> isTold(voter)).map(StatusText::slot).orElse("-"));
    }
    return table;
  }

  /**
   * Returns whether the answering node knows this voter's current lease grant. Only the coordinator
   * knows those of other voters.
   */
  private boolean isTold(JsonObject voter) {
    return isSelf(voter) || status.text("leader").equals(status.text("answeredBy"));
  }

  private boolean isSelf(JsonObject voter) {
    return voter.text("node").equals(status.text("answeredBy"));
  }

  private String contact(JsonObject voter) {
    return isSelf(voter) ? "this node" : voter.number("contactAgeMs").map(Units::ago).orElse("-");
  }

  private static String slot(JsonObject slot) {
    long age = slot.number("ageMs").orElse(0L);
    if (age > OLD_MILLIS) {
      return "no report for " + Units.time(age);
    }
    long remaining = slot.number("remainingMs").orElse(0L) - age;
    return slot.is("free") || remaining <= 0
        ? "free"
        : "%s for %s".formatted(slot.text("token").orElse("unknown token"), Units.time(remaining));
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
    lines(text, "restore", status.object("restore").map(StatusText::stage).stream().toList());
    lines(
        text,
        "upgrade",
        status.object("upgrade").filter(one -> one.is("running")).map(StatusText::stage).stream()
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

  /** Returns the activities that neither the headline nor a line of their own shows. */
  private List<String> otherActivities() {
    return Stream.concat(
            status.objects("activities").stream()
                .filter(one ->
                    !one.shown("kind").matches("role-change|following|pause|restore|upgrade"))
                .map(one -> one.shown("text")),
            status.objects("nodes").stream()
                .filter(StatusText::isCatchingUpByStream)
                .flatMap(
                    node -> progress(node).map(it -> node.shown("node") + " is " + it).stream()))
        .toList();
  }

  /** Describes a restore or an upgrade, with its progress while files are being copied. */
  public static String stage(JsonObject work) {
    return work.shown("text") + work.object("copy").map(copy -> "; " + copying(copy)).orElse("");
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

  private static Styled serving(JsonObject primary) {
    return hindrance(primary)
        .map(text -> new Styled(text, Colour.BAD))
        .orElse(new Styled("writable", Colour.GOOD));
  }

  /** Returns what keeps the clients of a writable primary from working. */
  private static Optional<String> hindrance(JsonObject primary) {
    return primary.objects("warnings").stream()
        .flatMap(one -> WarningCode.hindrance(one.shown("code")).stream())
        .findFirst();
  }
}
