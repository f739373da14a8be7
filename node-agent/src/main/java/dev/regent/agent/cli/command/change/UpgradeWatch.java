package dev.regent.agent.cli.command.change;

import dev.regent.agent.cli.client.ApiRevision;
import dev.regent.agent.cli.client.JsonBuilder;
import dev.regent.agent.cli.client.JsonObject;
import dev.regent.agent.cli.client.NodeReply;
import dev.regent.agent.cli.command.Confirmation;
import dev.regent.agent.cli.command.DatabaseCommand;
import dev.regent.agent.cli.command.change.CompletionCondition.Progress;
import dev.regent.agent.cli.command.change.OutcomeReporter.End;
import dev.regent.agent.cli.syntax.Option;
import dev.regent.protocol.report.WarningCode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;

/**
 * What the steps of {@code regent upgrade-postgres} have in common: they ask for confirmation, send
 * a command, and follow the upgrade in the status.
 *
 * @param path the API path of the database cluster
 */
record UpgradeWatch(OutcomeReporter outcome, String path, Confirmation consent) {
  private static final Duration TIMEOUT = Duration.ofDays(1);

  DatabaseCommand.Request request() {
    return outcome.request();
  }

  boolean has(Option option) {
    return request().arguments().has(option.name());
  }

  JsonBuilder body() {
    return new JsonBuilder().text("by", request().terminal().person());
  }

  CommandCall call(String verb, JsonBuilder body) {
    return new CommandCall(outcome, path + "/" + verb, body.end());
  }

  /** Returns why the coordinator would refuse a command, for example because a standby lags. */
  Optional<String> refusal(String verb, JsonBuilder body) {
    NodeReply reply = request().nodes().command(path + "/" + verb, body.flag("dryRun", true).end());
    if (reply instanceof NodeReply.Answered answer) {
      return Optional.of(answer).filter(one -> one.code() != 200).map(NodeReply.Answered::message);
    }
    return Optional.of("the coordinator did not answer; see regent status");
  }

  int refuse(List<String> obstacles) {
    return outcome.end(
        End.REFUSED,
        obstacles.stream()
            .distinct()
            .map(obstacle -> "\n  - " + obstacle)
            .collect(
                Collectors.joining("", "nothing was changed, because of these obstacles:", "")));
  }

  /** Asks the operator for confirmation, and runs the step unless the answer is no. */
  int confirmed(String question, IntSupplier step) {
    boolean isDeclined = consent.isDeclined(request(), question + " Continue?");
    return isDeclined ? outcome.end(End.REFUSED, Confirmation.DECLINED) : step.getAsInt();
  }

  /**
   * Polls the upgrade until {@code judgement} returns a final result, and returns the exit code.
   * With {@code --no-wait}, it returns at once.
   *
   * @param accepted the revision that a status must have reached to be judged
   * @param operation the ID of the command that started the upgrade, which tells this upgrade from
   *     a later one
   */
  int follow(ApiRevision accepted, String operation, Function<JsonObject, Progress> judgement) {
    if (has(ChangeDefinition.NO_WAIT)) {
      return outcome.end(End.ACCEPTED, "accepted at revision " + accepted);
    }
    return new CompletionWaiter(outcome, path, Patience.of(request().arguments(), TIMEOUT))
        .withStagesOf("upgrade")
        .until(
            accepted,
            status ->
                status
                    .object("upgrade")
                    .filter(one -> one.shown("operation").equals(operation))
                    .map(judgement)
                    .map(progress -> observed(progress, status))
                    .orElseGet(() ->
                        new Progress.Missed(
                            "another upgrade has started since; see regent history")));
  }

  /**
   * Waits for the upgrade in this status without sending a command, because an earlier command has
   * already started the upgrade or ordered the change of version. In an online upgrade, each node
   * also runs a server with the other major version, and this method fails at once if a node warns
   * that this server is not replicating.
   */
  int followAgain(JsonObject status, Function<JsonObject, Progress> judgement) {
    JsonObject upgrade = status.object("upgrade").orElseThrow();
    for (JsonObject node : status.objects("nodes")) {
      for (JsonObject warning : node.objects("warnings")) {
        if (upgrade.shown("stage").equals("replicating")
            && warning.shown("code").equals(WarningCode.UPGRADE_COPY.text())) {
          return outcome.end(
              End.FAILED,
              "the cluster is on PostgreSQL %s, but the copy on %s does not follow it: %s"
                  .formatted(
                      upgrade.shown("serving"), node.shown("node"), warning.shown("message")));
        }
      }
    }
    return follow(ApiRevision.of(status), upgrade.shown("operation"), judgement);
  }

  /**
   * Holds a success back until a node reports that it is writable and admits clients, because the
   * upgrade's stage tells only what the ledger has decided. The message also names the standbys
   * that are not streaming yet.
   */
  private static Progress observed(Progress progress, JsonObject status) {
    if (!(progress instanceof Progress.Reached(String text))) {
      return progress;
    }
    List<JsonObject> nodes = status.objects("nodes");
    if (!(status.shown("phase").equals("primary") || status.is("paused"))
        || nodes.stream()
            .noneMatch(node -> node.is("reportFresh") && node.is("writable") && node.is("open"))) {
      return new Progress.Going();
    }
    return new Progress.Reached(
        nodes.stream()
            .filter(node -> !node.shown("role").equals("witness"))
            .filter(
                node -> !node.is("reportFresh") || !(node.is("writable") || node.is("streaming")))
            .map(node ->
                "; %s is not streaming yet (see regent status)".formatted(node.shown("node")))
            .collect(Collectors.joining("", text, "")));
  }

  /**
   * Describes a completed upgrade, with the details that its primary recorded in the history of
   * this operation.
   */
  Progress completed(ApiRevision operation, JsonObject upgrade) {
    boolean hasBackups =
        request().nodes().read(path).flatMap(read -> read.json().object("backups")).isPresent();
    return new Progress.Reached(
        "the cluster runs PostgreSQL "
            + upgrade.shown("to")
            + entry(operation, "upgrade-finished", "details").map("; "::concat).orElse("")
            + (hasBackups ? "; check with regent backup list that its first backup succeeds" : ""));
  }

  /** Returns a field of an event in the history of an operation. */
  Optional<String> entry(ApiRevision operation, String event, String field) {
    return CompletionWaiter.entry(request().nodes(), path + "/operations/" + operation, event)
        .map(entry -> entry.shown(field));
  }
}
