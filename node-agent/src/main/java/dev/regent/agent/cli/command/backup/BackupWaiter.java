package dev.regent.agent.cli.command.backup;

import dev.regent.agent.cli.client.ApiRevision;
import dev.regent.agent.cli.client.ClusterClient;
import dev.regent.agent.cli.client.JsonObject;
import dev.regent.agent.cli.command.change.OutcomeReporter;
import dev.regent.agent.cli.command.change.OutcomeReporter.End;
import dev.regent.agent.cli.syntax.Option;
import dev.regent.agent.cli.terminal.Units;
import dev.regent.protocol.report.WarningCode;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntSupplier;

/** Follows a backup to its end, also through a failover, and prints its progress. */
final class BackupWaiter {
  static final Option NO_WAIT =
      Option.flag("--no-wait", "Return as soon as the backup is ordered.");

  private final OutcomeReporter outcome;
  private final String path;
  private final ClusterClient nodes;
  private final OperationWaiter waiter;
  private String told = "";

  BackupWaiter(OutcomeReporter outcome, String path) {
    this.outcome = outcome;
    this.path = path;
    this.nodes = outcome.request().nodes();
    this.waiter = new OperationWaiter(outcome, path);
  }

  /**
   * Waits for the backup that was ordered or already running at revision {@code ordered}, and
   * returns the exit code.
   */
  int await(ApiRevision ordered) {
    if (outcome.request().arguments().has(NO_WAIT.name())) {
      return outcome.end(End.ACCEPTED, "accepted at revision " + ordered);
    }
    return follow(ordered, backups -> end(backups, ordered))
        .orElseGet(() ->
            outcome.end(
                End.UNKNOWN,
                "the backup is ordered, but no majority answers; see regent backup list later"));
  }

  /** Returns whether a backup is ordered and has not ended. */
  boolean isBusy() {
    return waiter
        .status()
        .flatMap(status -> status.object("backups"))
        .flatMap(backups -> backups.object("running"))
        .isPresent();
  }

  /**
   * Waits until no backup is running, whether the current one succeeds or fails. It then runs
   * {@code next} and returns its exit code.
   */
  int afterRunningBackup(IntSupplier next) {
    outcome.step("waiting", "another backup is running, and this one is ordered when it has ended");
    return follow(
            new ApiRevision(0, 0),
            backups ->
                backups.object("running").isPresent()
                    ? Optional.empty()
                    : Optional.of(next.getAsInt()))
        .orElseGet(
            () -> outcome.end(End.NO_QUORUM, "no majority answers, so no backup was ordered"));
  }

  /** Shows the progress until {@code end} has an exit code, or no majority answers any more. */
  private Optional<Integer> follow(
      ApiRevision ordered, Function<JsonObject, Optional<Integer>> end) {
    return waiter.follow(ordered, status -> status.object("backups").flatMap(end), this::tell);
  }

  private Optional<Integer> end(JsonObject backups, ApiRevision ordered) {
    Optional<JsonObject> ended = OperationWaiter.result(backups, ordered);
    if (ended.isPresent()) {
      return Optional.of(
          ended.get().text("error").isPresent()
              ? waiter.conclude(ordered, ended.get(), End.FAILED, ended.get().shown("error"))
              : waiter.conclude(
                  ordered,
                  ended.get(),
                  End.DONE,
                  "the backup %s is complete".formatted(ended.get().shown("label"))));
    }
    // The status has neither a result nor a running backup. That is normal if regent backup setup
    // has only changed the credentials of the same repository, because no backup is ordered then.
    return backups.object("running").isPresent()
        ? Optional.empty()
        : Optional.of(waiter.confirm(ordered, "backups go to " + backups.shown("repository")));
  }

  /**
   * Prints the state of the backup if it differs from the one that was printed last. The state is
   * the primary's warning about backups if there is one, or else which node has copied what
   * percentage, or else the current phase if no primary is serving.
   */
  private void tell(JsonObject status) {
    String state = status.shown("phase").equals("primary") ? told : status.shown("phaseText");
    String left = "";
    for (ClusterClient.Read read : nodes.readSoon(path + "/backups")) {
      Optional<JsonObject> progress = read.json().object("progress");
      if (progress.isPresent()) {
        state =
            "%s has copied %s %%"
                .formatted(read.json().shown("answeredBy"), progress.get().shown("percent"));
        left =
            progress
                .get()
                .number("leftMs")
                .map(Units::time)
                .map(" (%s left)"::formatted)
                .orElse("");
      }
    }
    state = obstacle(status).orElse(state);
    if (!state.equals(told)) {
      told = state;
      outcome.step("backup", state + left);
    }
  }

  private static Optional<String> obstacle(JsonObject status) {
    return status.objects("nodes").stream()
        .filter(node -> node.text("node").equals(status.text("primary")))
        .flatMap(node -> node.objects("warnings").stream())
        .filter(warning -> warning.shown("code").equals(WarningCode.BACKUP.toString()))
        .map(warning -> warning.shown("message"))
        .findFirst();
  }
}
