package dev.regent.agent.cli;

import dev.regent.agent.cli.Outcome.End;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/** Gives a command and, unless told not to, waits until it is finished. */
final class ChangeCommand extends Asking {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final Change change;
  private final Consent consent;

  ChangeCommand(Change change, Consent consent) {
    super(change.syntax(), change.summary());
    this.change = change;
    this.consent = consent;
  }

  @Override
  String problem(Arguments arguments) {
    return change.problem(arguments).orElse("");
  }

  @Override
  int run(Request request, Choice.Made.One database) {
    boolean dryRun = request.arguments().has(Change.DRY_RUN.name());
    if (!dryRun && isDeclined(request, database)) {
      return new Outcome(change.name(), database.name(), request)
          .end(End.REFUSED, Consent.DECLINED);
    }
    Json before =
        request
            .nodes()
            .read(database.path())
            .map(Nodes.Read::json)
            .orElseGet(() -> new Json(Map.of()));
    Outcome outcome = new Outcome(change.name(), database.name(), request);
    String body = change.body(request.arguments(), request.terminal().person(), dryRun);
    return new CommandCall(outcome, database.path() + "/" + change.name(), body)
        .give(revision -> accepted(outcome, database, revision, before));
  }

  /** Shows the plan to whoever typed the command, and asks. */
  private boolean isDeclined(Request request, Choice.Made.One database) {
    Optional<Answers> person = change.asksFirst() ? consent.personToAsk(request) : Optional.empty();
    if (person.isEmpty()) {
      return false;
    }
    request.terminal().out().println(database.name() + ": " + plan(request, database));
    return !person
        .get()
        .confirm(
            "Open sessions on the primary will be disconnected. Continue?", request.terminal());
  }

  private String plan(Request request, Choice.Made.One database) {
    String body = change.body(request.arguments(), request.terminal().person(), true);
    return request.nodes().command(database.path() + "/" + change.name(), body)
            instanceof NodeReply.Answered answer
        ? Json.parse(answer.body())
            .flatMap(json -> json.text("details"))
            .orElseGet(() -> "the dry run was refused: " + answer.message())
        : "no node answered the dry run";
  }

  private int accepted(
      Outcome outcome, Choice.Made.One database, ShownRevision revision, Json before) {
    Arguments arguments = outcome.request().arguments();
    Optional<Instant> at = When.of(arguments);
    if (at.isPresent()) {
      return When.scheduled(outcome, at.get(), revision);
    }
    if (arguments.has(Change.NO_WAIT.name()) || change.goal() == Goal.NONE) {
      return outcome.end(End.ACCEPTED, "accepted at revision " + revision);
    }
    Duration timeout =
        arguments.value(Change.TIMEOUT.name()).flatMap(Amounts::duration).orElse(TIMEOUT);
    Optional<String> target = change.target(arguments);
    return new Wait(outcome, database.path(), timeout)
        .until(revision, now -> change.goal().judge(before, target, now));
  }
}
