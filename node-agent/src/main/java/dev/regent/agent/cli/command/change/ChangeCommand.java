package dev.regent.agent.cli.command.change;

import dev.regent.agent.cli.client.ApiRevision;
import dev.regent.agent.cli.client.ClusterClient;
import dev.regent.agent.cli.client.DatabaseSelection;
import dev.regent.agent.cli.client.JsonObject;
import dev.regent.agent.cli.client.NodeReply;
import dev.regent.agent.cli.command.Confirmation;
import dev.regent.agent.cli.command.DatabaseCommand;
import dev.regent.agent.cli.command.Prompt;
import dev.regent.agent.cli.command.change.OutcomeReporter.End;
import dev.regent.agent.cli.syntax.Arguments;
import dev.regent.agent.cli.terminal.Units;
import dev.regent.protocol.report.WarningCode;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Sends a command to the cluster and, by default, waits until the change is complete. */
public final class ChangeCommand extends DatabaseCommand {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final List<String> OF_MEMBERS =
      List.of("add-node", "remove-node", "give-vote", "take-vote", "set-node");

  private final ChangeDefinition change;
  private final Confirmation consent;
  private final Duration usualLimit;

  public ChangeCommand(ChangeDefinition change, Confirmation consent) {
    this(change, consent, TIMEOUT);
  }

  /** Creates a command with another default for {@code --timeout}. */
  public ChangeCommand(ChangeDefinition change, Confirmation consent, Duration usualLimit) {
    super(change.syntax(), change.summary());
    this.change = change;
    this.consent = consent;
    this.usualLimit = usualLimit;
  }

  @Override
  protected String problem(Arguments arguments) {
    return change.problem(arguments).orElse("");
  }

  @Override
  protected int run(Request request, DatabaseSelection.Made.One database) {
    boolean dryRun = request.arguments().has(ChangeDefinition.DRY_RUN.name());
    if (!dryRun && isDeclined(request, database)) {
      return new OutcomeReporter(change.name(), database.name(), request)
          .end(End.REFUSED, Confirmation.DECLINED);
    }
    JsonObject first =
        request
            .nodes()
            .read(database.path())
            .map(ClusterClient.Read::json)
            .orElseGet(() -> new JsonObject(Map.of()));
    OutcomeReporter outcome = new OutcomeReporter(change.name(), database.name(), request);
    Duration timeout = timeout(request.arguments());
    JsonObject before =
        waitsForDaemons(request.arguments())
            ? PlannedChangeWait.await(outcome, database.path(), first, timeout)
            : first;
    if (!before.text("primary").equals(first.text("primary"))) {
      return outcome.end(
          End.REFUSED, "the primary changed while the command was waiting; see regent status");
    }
    if (!dryRun) {
      risks(request.arguments(), before).forEach(outcome::warn);
      warningsOfDrain(request, database).forEach(outcome::warn);
    }
    if (OF_MEMBERS.contains(change.name()) && before.object("zoneOutlook").isPresent()) {
      call(outcome, database, true).reportZoneEffect();
    }
    return call(outcome, database, dryRun)
        .give(revision -> accepted(outcome, database, revision, before));
  }

  private CommandCall call(
      OutcomeReporter outcome, DatabaseSelection.Made.One database, boolean dryRun) {
    Request request = outcome.request();
    String body = change.body(request.arguments(), request.terminal().person(), dryRun);
    return new CommandCall(outcome, database.path() + "/" + change.name(), body);
  }

  /** Returns the warnings that an operator should read before this role change. */
  private List<String> risks(Arguments arguments, JsonObject status) {
    if (change.goal() != CompletionCondition.OTHER_PRIMARY
        && change.goal() != CompletionCondition.NEW_PRIMARY) {
      return List.of();
    }
    Optional<String> target = change.target(arguments);
    return status.objects("nodes").stream()
        .flatMap(node ->
            node.objects("warnings").stream()
                .filter(warning ->
                    WarningCode.concernsRoleChange(
                        warning.shown("code"),
                        target.isEmpty() || target.equals(node.text("node")))))
        .map(warning -> warning.shown("message"))
        .toList();
  }

  /**
   * Returns the warnings about a drain, such as that no standby could take over afterward. They are
   * taken from a dry run, because only the coordinator works them out.
   */
  private Stream<String> warningsOfDrain(Request request, DatabaseSelection.Made.One database) {
    return change.goal() == CompletionCondition.DRAINED
        ? Stream.of(plan(request, database).split("; warning: ")).skip(1)
        : Stream.empty();
  }

  private boolean waitsForDaemons(Arguments arguments) {
    return change.goal() == CompletionCondition.OTHER_PRIMARY
        && Stream.of(ChangeDefinition.DRY_RUN, ChangeDefinition.AT, ChangeDefinition.NO_WAIT)
            .noneMatch(option -> arguments.has(option.name()));
  }

  private Duration timeout(Arguments arguments) {
    return arguments
        .value(ChangeDefinition.TIMEOUT.name())
        .flatMap(Units::duration)
        .orElse(usualLimit);
  }

  /** Shows the plan to an interactive user, and returns whether the user declines it. */
  private boolean isDeclined(Request request, DatabaseSelection.Made.One database) {
    Optional<Prompt> person = change.asksFirst() ? consent.personToAsk(request) : Optional.empty();
    if (person.isEmpty()) {
      return false;
    }
    request.terminal().out().println(database.name() + ": " + plan(request, database));
    String question =
        change.goal() == CompletionCondition.DRAINED
            ? "If the primary is drained, its open sessions will be disconnected. Continue?"
            : "Open sessions on the primary will be disconnected. Continue?";
    return !person.get().confirm(question, request.terminal());
  }

  private String plan(Request request, DatabaseSelection.Made.One database) {
    String body = change.body(request.arguments(), request.terminal().person(), true);
    return request.nodes().command(database.path() + "/" + change.name(), body)
            instanceof NodeReply.Answered answer
        ? JsonObject.parse(answer.body())
            .flatMap(json -> json.text("details"))
            .orElseGet(() -> "the dry run was refused: " + answer.message())
        : "no node answered the dry run";
  }

  private int accepted(
      OutcomeReporter outcome,
      DatabaseSelection.Made.One database,
      ApiRevision revision,
      JsonObject before) {
    Arguments arguments = outcome.request().arguments();
    Optional<Instant> at = ScheduledTime.of(arguments);
    if (at.isPresent()) {
      return ScheduledTime.scheduled(outcome, at.get(), revision);
    }
    if (arguments.has(ChangeDefinition.NO_WAIT.name())
        || change.goal() == CompletionCondition.NONE) {
      return outcome.end(End.ACCEPTED, "accepted at revision " + revision);
    }
    Optional<String> target = change.target(arguments);
    return new CompletionWaiter(
            outcome, database.path(), Patience.of(arguments, usualLimit).about(target))
        .until(revision, now -> change.goalOf(arguments).judge(before, target, now));
  }
}
