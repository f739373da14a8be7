package dev.regent.agent.cli.command.change;

import dev.regent.agent.cli.client.ApiRevision;
import dev.regent.agent.cli.client.ClusterClient;
import dev.regent.agent.cli.client.JsonObject;
import dev.regent.agent.cli.client.OperationResource;
import dev.regent.agent.cli.command.Waiter;
import dev.regent.agent.cli.command.status.ProgressText;
import dev.regent.agent.cli.terminal.Units;
import java.net.URI;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/** Polls the status of a database cluster until a change is complete. */
final class CompletionWaiter {
  /**
   * How long a phase must last before the command also prints what the cluster is waiting for. In
   * an ordinary change, every phase is shorter.
   */
  private static final Duration LONG = Duration.ofSeconds(2);

  /**
   * The pause between two progress lines is the time waited so far divided by this number, and at
   * least {@link #LONG}.
   */
  private static final int LINES = 30;

  private final OutcomeReporter outcome;
  private final String path;
  private final Patience patience;
  private final Map<String, Integer> sightings = new HashMap<>();
  private String phase = "";
  private Duration phaseSince = Duration.ZERO;
  private String told = "";
  private Optional<String> staged = Optional.empty();
  private Duration stepsToldAt = Duration.ZERO;

  /**
   * While a failover is blocked until the operator accepts a possible data loss, this holds the
   * first problem that the status lists, to be shown as the reason for the wait. It is an empty
   * string at other times.
   */
  private String choice = "";

  CompletionWaiter(OutcomeReporter outcome, String path, Patience patience) {
    this.outcome = outcome;
    this.path = path;
    this.patience = patience;
  }

  /**
   * Makes the waiter report the stages of a restore or an upgrade, which it reads from this field
   * of the status.
   */
  CompletionWaiter withStagesOf(String field) {
    staged = Optional.of(field);
    return this;
  }

  /** Polls until the change has ended or the time limit is reached, and returns the exit code. */
  int until(ApiRevision accepted, Function<JsonObject, CompletionCondition.Progress> judgement) {
    return until(accepted, judgement, text -> outcome.end(OutcomeReporter.End.DONE, text));
  }

  /**
   * Polls for a change that is followed by further steps.
   *
   * @param reached continues after the change has succeeded, and returns the exit code
   */
  int until(
      ApiRevision accepted,
      Function<JsonObject, CompletionCondition.Progress> judgement,
      ToIntFunction<String> reached) {
    Waiter waiter = Waiter.unlimited();
    boolean answered = false;
    while (!patience.isOver(outcome.elapsed())) {
      Optional<ClusterClient.Read> read = outcome.request().nodes().read(path);
      answered = read.isPresent();
      Optional<JsonObject> now =
          read.map(ClusterClient.Read::json)
              .filter(status -> ApiRevision.of(status).isAtLeast(accepted));
      now.ifPresent(this::tell);
      now.ifPresent(this::tellSteps);
      now.ifPresent(status -> patience.saw(status, outcome.elapsed()));
      // The status of a node without a majority is not judged, because it may reflect a ledger
      // entry that will never be committed.
      Optional<Integer> code =
          now.filter(_ -> read.orElseThrow().quorum())
              .map(judgement)
              .map(progress -> confirmed(progress, accepted, read.orElseThrow().node()))
              .flatMap(progress -> end(accepted, progress, reached));
      if (code.isPresent()) {
        return code.get();
      }
      if (!waiter.pause()) {
        return outcome.end(
            OutcomeReporter.End.UNKNOWN,
            "waiting was interrupted, but the change continues; see regent status");
      }
    }
    return answered
        ? outcome.end(
            OutcomeReporter.End.TIMEOUT,
            "not finished within %s, but the change continues; see regent status%s"
                .formatted(
                    Units.time(patience.end().toMillis()), choice.isEmpty() ? "" : "; " + choice))
        : outcome.end(
            OutcomeReporter.End.UNKNOWN,
            "the command was accepted, but the nodes have stopped answering: "
                + String.join("; ", outcome.request().nodes().failures()));
  }

  /**
   * Asks the API's {@code operations} resource for the command's outcome if the status alone cannot
   * decide it, that is, if the progress is {@code Unconfirmed} or {@code InDoubt}. The node that
   * gave the status is asked first, so that an unresponsive node does not delay the answer.
   */
  private CompletionCondition.Progress confirmed(
      CompletionCondition.Progress progress, ApiRevision accepted, URI node) {
    if (!(progress instanceof CompletionCondition.Progress.Unconfirmed
        || progress instanceof CompletionCondition.Progress.InDoubt)) {
      return progress;
    }
    ClusterClient nodes = outcome.request().nodes();
    Optional<OperationResource> operation =
        OperationResource.read(nodes.only(node), nodes, path, accepted);
    if (progress instanceof CompletionCondition.Progress.Unconfirmed(String text)
        && operation.filter(OperationResource::isDone).isPresent()) {
      return new CompletionCondition.Progress.Reached(text);
    }
    return operation
        .flatMap(OperationResource::failure)
        .<CompletionCondition.Progress>map(CompletionCondition.Progress.Missed::new)
        .orElse(progress);
  }

  private Optional<Integer> end(
      ApiRevision accepted, CompletionCondition.Progress progress, ToIntFunction<String> reached) {
    return switch (progress) {
      case CompletionCondition.Progress.Going _,
          CompletionCondition.Progress.Unconfirmed _,
          CompletionCondition.Progress.InDoubt _ ->
          Optional.empty();
      case CompletionCondition.Progress.Reached(var text) -> Optional.of(reached.applyAsInt(text));
      case CompletionCondition.Progress.Missed(var text) ->
          Optional.of(outcome.end(OutcomeReporter.End.FAILED, text));
      case CompletionCondition.Progress.Aborted(var text) ->
          Optional.of(outcome.end(OutcomeReporter.End.FAILED, text + "; " + abortReason(accepted)));
    };
  }

  private String abortReason(ApiRevision accepted) {
    return entry(outcome.request().nodes(), path + "/operations/" + accepted, "switchover-aborted")
        .map(entry -> entry.shown("why"))
        .orElse("see regent history");
  }

  /**
   * Finds the ledger event of the given kind among those that the API lists for a command. All
   * nodes are asked if the first answer lacks that event.
   *
   * @param operation the API path of the command in the list of operations
   */
  static Optional<JsonObject> entry(ClusterClient nodes, String operation, String event) {
    Function<Stream<ClusterClient.Read>, Optional<JsonObject>> search =
        reads ->
            reads
                .flatMap(read -> read.json().objects("entries").stream())
                .filter(entry -> entry.shown("event").equals(event))
                .findFirst();
    return search
        .apply(nodes.read(operation).stream())
        .or(() -> search.apply(nodes.readAll(operation).stream()));
  }

  /** Prints a line for each phase, and another with the reason if the phase takes long. */
  private void tell(JsonObject status) {
    Optional<JsonObject> work = staged.flatMap(status::object);
    if (work.isPresent()) {
      tellStage(work.get());
      return;
    }
    if (!status.shown("phaseText").equals(phase)) {
      phase = status.shown("phaseText");
      phaseSince = outcome.elapsed();
    }
    choice =
        status.texts("mayLackWrites").isEmpty()
            ? ""
            : status.texts("problems").stream().findFirst().orElse("");
    boolean lasts = outcome.elapsed().minus(phaseSince).compareTo(LONG) >= 0;
    String why = choice.isEmpty() && lasts ? status.text("waitingForText").orElse("") : choice;
    String text = phase + (why.isEmpty() ? "" : " (" + why + ")");
    if (!text.equals(told)) {
      told = text;
      outcome.step(status.shown("phase"), text);
    }
  }

  private void tellStage(JsonObject work) {
    String stage = work.shown("stage");
    String text = ProgressText.stage(work);
    boolean isDue =
        !stage.equals(phase) || outcome.elapsed().minus(phaseSince).compareTo(LONG) >= 0;
    if (isDue
        && !text.equals(told)
        && !stage.matches("ready|replicating|abandoned|failed|completed|aborted")) {
      phase = stage;
      phaseSince = outcome.elapsed();
      told = text;
      outcome.step(stage, text);
    }
  }

  /**
   * Prints the progress of the nodes' long steps, such as a copy or a recovery. The lines become
   * less frequent the longer the command has waited.
   */
  private void tellSteps(JsonObject status) {
    Duration pause = Collections.max(List.of(LONG, stepsToldAt.dividedBy(LINES)));
    if (outcome.elapsed().minus(stepsToldAt).compareTo(pause) < 0) {
      return;
    }
    stepsToldAt = outcome.elapsed();
    for (JsonObject node : status.objects("nodes")) {
      ProgressText.of(node)
          .ifPresent(
              text -> outcome.step(status.shown("phase"), node.shown("node") + " is " + text));
      tellProblem(node, status.shown("phase"));
    }
  }

  /** Prints a node's problem once, when it is seen for the second time and so has lasted. */
  private void tellProblem(JsonObject node, String phaseName) {
    String name = node.shown("node");
    node.object("problem")
        .filter(_ -> node.is("reportFresh"))
        .filter(
            problem -> sightings.merge(name + " " + problem.shown("code"), 1, Integer::sum) == 2)
        .ifPresent(problem -> outcome.step(phaseName, name + ": " + problem.shown("message")));
  }
}
