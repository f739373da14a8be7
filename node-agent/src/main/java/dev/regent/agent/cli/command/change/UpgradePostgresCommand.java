package dev.regent.agent.cli.command.change;

import dev.regent.agent.cli.ExitCodes;
import dev.regent.agent.cli.client.ApiRevision;
import dev.regent.agent.cli.client.ClusterClient;
import dev.regent.agent.cli.client.DatabaseSelection;
import dev.regent.agent.cli.client.JsonBuilder;
import dev.regent.agent.cli.client.JsonObject;
import dev.regent.agent.cli.client.NodeReply;
import dev.regent.agent.cli.command.Confirmation;
import dev.regent.agent.cli.command.DatabaseCommand;
import dev.regent.agent.cli.command.change.CompletionCondition.Progress;
import dev.regent.agent.cli.command.change.OutcomeReporter.End;
import dev.regent.agent.cli.syntax.Arguments;
import dev.regent.agent.cli.syntax.CommonOptions;
import dev.regent.agent.cli.syntax.Option;
import dev.regent.agent.cli.syntax.Syntax;
import dev.regent.agent.cli.terminal.Units;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * {@code regent upgrade-postgres}: checks an upgrade to a newer major version, and carries it out.
 */
public final class UpgradePostgresCommand extends DatabaseCommand {
  private static final Duration TIMEOUT = Duration.ofDays(1);
  private static final long POOLER_PATIENCE_MS = 60_000;
  private static final Option TO =
      Option.value("--to", "VERSION", "Upgrade to this major version, such as 18.");
  private static final Option CHECK =
      Option.flag("--check", "Print the expected pause and every obstacle, and change nothing.");
  private static final Option BINARIES =
      Option.value(
          "--bin-directory",
          "DIRECTORY",
          "Use the new binaries in this directory on every data node. The default is where the"
              + " distribution puts them.");
  private static final Option ABORT =
      Option.flag(
          "--abort", "End a running upgrade on the old version, unless it is too late for that.");
  private static final Option LIMIT =
      Option.value(
          "--timeout",
          "TIME",
          "Stop waiting after this time, such as 5min. The upgrade continues. The default is 24h.");

  private final Confirmation consent;

  public UpgradePostgresCommand(Confirmation consent) {
    super(
        new Syntax(
                "upgrade-postgres",
                """
                Upgrade all data nodes to a newer major version of PostgreSQL, in place. Install the
                new version on every data node first. The command checks each node and rehearses the
                upgrade on a copy of the schema. Writes then pause while pg_upgrade runs, for a time
                that depends on the number of tables and not on their size. Until all nodes are
                ready, any failure ends on the old version. Run the command again to follow an
                upgrade that is under way.
                """,
                CommonOptions.with(
                    TO,
                    CHECK,
                    BINARIES,
                    ABORT,
                    ChangeDefinition.YES,
                    ChangeDefinition.NO_WAIT,
                    LIMIT))
            .withExamples(
                "regent upgrade-postgres --to 18 --check", "regent upgrade-postgres --to 18"),
        "Upgrade PostgreSQL to a newer major version");
    this.consent = consent;
  }

  @Override
  protected String problem(Arguments arguments) {
    if (arguments.has(ABORT.name())) {
      return Stream.of(TO, CHECK, BINARIES).anyMatch(option -> arguments.has(option.name()))
          ? "--abort cannot be combined with --to, --check or --bin-directory"
          : "";
    }
    if (arguments.value(TO.name()).filter(text -> text.matches("[1-9][0-9]?")).isEmpty()) {
      return "--to must name a major version, such as 18";
    }
    return arguments
        .value(BINARIES.name())
        .filter(text -> !text.startsWith("/"))
        .map(text -> "--bin-directory must be an absolute path; got: " + text)
        .or(() -> ChangeDefinition.timeoutProblem(arguments))
        .orElse("");
  }

  @Override
  protected int run(Request request, DatabaseSelection.Made.One database) {
    OutcomeReporter outcome = new OutcomeReporter(name(), database.name(), request);
    if (request.arguments().has(ABORT.name())) {
      String body = new JsonBuilder().text("by", request.terminal().person()).end();
      return new CommandCall(outcome, database.path() + "/abort-upgrade", body)
          .give(_ ->
              outcome.end(
                  End.DONE, "the upgrade is aborted, and the cluster returns to the old version"));
    }
    Optional<JsonObject> status =
        request.nodes().read(database.path()).map(ClusterClient.Read::json);
    if (status.isEmpty()) {
      return noAnswer(request.nodes().failures(), request.terminal());
    }
    int to = Integer.parseInt(request.arguments().value(TO.name()).orElseThrow());
    return new Run(outcome, database.path(), to).begin(status.get());
  }

  /** One run of the command. */
  private final class Run {
    private final OutcomeReporter outcome;
    private final Request request;
    private final String path;
    private final int to;
    private final UpgradeNodeChecks nodes;

    Run(OutcomeReporter outcome, String path, int to) {
      this.outcome = outcome;
      this.request = outcome.request();
      this.path = path;
      this.to = to;
      this.nodes =
          new UpgradeNodeChecks(outcome, path, to, request.arguments().value(BINARIES.name()));
    }

    int begin(JsonObject status) {
      boolean checksOnly = request.arguments().has(CHECK.name());
      Optional<JsonObject> last =
          status.object("upgrade").filter(one -> !one.shown("stage").equals("aborted"));
      if (last.filter(one -> !checksOnly && one.shown("to").equals(Integer.toString(to)))
          .isPresent()) {
        return follow(
            ApiRevision.of(new JsonObject(Map.of("revision", last.get().shown("operation")))));
      }
      if (last.filter(one -> one.is("running")).isPresent()) {
        return outcome.end(
            End.REFUSED, "another upgrade is under way: " + last.get().shown("text"));
      }
      nodes.check(status);
      ruleOfTheCluster().ifPresent(nodes.obstacles()::add);
      Optional<Long> pause = nodes.ofPrimary("pauseMs").map(Long::valueOf);
      if (status.object("pooler").isPresent() && pause.orElse(0L) > POOLER_PATIENCE_MS) {
        nodes
            .notes()
            .add("the pooler holds statements for 60 s, so its clients will get errors after that");
      }
      nodes.notes().forEach(note -> outcome.step("note", note));
      if (!nodes.obstacles().isEmpty() || pause.isEmpty()) {
        return refuse();
      }
      String expected =
          "PostgreSQL %s can be upgraded to %d, with a write pause of about %s"
              .formatted(nodes.ofPrimary("version").orElseThrow(), to, Units.time(pause.get()));
      if (checksOnly) {
        return outcome.end(End.POSSIBLE, expected + "; nothing was changed");
      }
      outcome.step("check", expected);
      return isDeclined() ? outcome.end(End.REFUSED, Confirmation.DECLINED) : start();
    }

    /** The coordinator checks the roles, the replication lag and any other work in progress. */
    private Optional<String> ruleOfTheCluster() {
      String body = body("0").flag("dryRun", true).end();
      NodeReply reply = request.nodes().command(path + "/upgrade-postgres", body);
      if (reply instanceof NodeReply.Answered answer) {
        return Optional.of(answer)
            .filter(one -> one.code() != 200)
            .map(NodeReply.Answered::message);
      }
      return Optional.of("the coordinator did not answer; see regent status");
    }

    private JsonBuilder body(String systemId) {
      // A version that the primary did not tell, or that is too high, is already an obstacle.
      int from =
          nodes
              .ofPrimary("version")
              .map(Integer::valueOf)
              .filter(major -> major > 0 && major < to)
              .orElse(Math.max(1, to - 1));
      return new JsonBuilder()
          .number("from", from)
          .number("to", to)
          .text("systemId", systemId)
          .text("by", request.terminal().person());
    }

    private int refuse() {
      return outcome.end(
          End.REFUSED,
          nodes.obstacles().stream()
              .distinct()
              .map(obstacle -> "\n  - " + obstacle)
              .collect(
                  Collectors.joining("", "nothing was changed, because of these obstacles:", "")));
    }

    private boolean isDeclined() {
      String question =
          "Direct sessions will be disconnected, and a"
              + " completed upgrade cannot be undone. Continue?";
      return consent
          .personToAsk(request)
          .filter(person -> !person.confirm(question, request.terminal()))
          .isPresent();
    }

    private int start() {
      Optional<String> systemId = nodes.prepare();
      if (systemId.isEmpty()) {
        return refuse();
      }
      AtomicBoolean isAccepted = new AtomicBoolean();
      int code =
          new CommandCall(outcome, path + "/upgrade-postgres", body(systemId.get()).end())
              .give(revision -> {
                isAccepted.set(true);
                return follow(revision);
              });
      if (!isAccepted.get() && code == ExitCodes.FAILED) {
        nodes.cancel(systemId.get());
      }
      return code;
    }

    private int follow(ApiRevision started) {
      Arguments arguments = request.arguments();
      if (arguments.has(ChangeDefinition.NO_WAIT.name())) {
        return outcome.end(End.ACCEPTED, "accepted at revision " + started);
      }
      Duration timeout = arguments.value(LIMIT.name()).flatMap(Units::duration).orElse(TIMEOUT);
      return new CompletionWaiter(outcome, path, timeout)
          .withStagesOf("upgrade")
          .until(started, status -> progress(started, status));
    }

    private Progress progress(ApiRevision started, JsonObject status) {
      Optional<JsonObject> own =
          status.object("upgrade").filter(one -> one.shown("operation").equals(started.toString()));
      if (own.isEmpty()) {
        return new Progress.Missed("another upgrade has started since; see regent history");
      }
      return switch (own.get().shown("stage")) {
        case "completed" ->
            new Progress.Reached(
                "the cluster runs PostgreSQL %d".formatted(to)
                    + entry(started, "upgrade-finished", "details").map("; "::concat).orElse("")
                    + status
                        .object("backups")
                        .map(_ -> "; regent backup list shows its first backup")
                        .orElse(""));
        case "aborted" ->
            new Progress.Missed(
                "the upgrade was aborted, and the cluster stays on PostgreSQL %s: %s"
                    .formatted(
                        own.get().shown("from"),
                        entry(started, "upgrade-aborted", "why").orElse("see regent history")));
        default -> new Progress.Going();
      };
    }

    private Optional<String> entry(ApiRevision started, String event, String field) {
      return request.nodes().read(path + "/operations/" + started).stream()
          .flatMap(read -> read.json().objects("entries").stream())
          .filter(entry -> entry.shown("event").equals(event))
          .map(entry -> entry.shown(field))
          .findFirst();
    }
  }
}
