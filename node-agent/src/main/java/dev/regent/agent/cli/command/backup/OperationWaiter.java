package dev.regent.agent.cli.command.backup;

import dev.regent.agent.cli.client.ApiRevision;
import dev.regent.agent.cli.client.ClusterClient;
import dev.regent.agent.cli.client.JsonObject;
import dev.regent.agent.cli.client.OperationResource;
import dev.regent.agent.cli.command.Waiter;
import dev.regent.agent.cli.command.change.OutcomeReporter;
import dev.regent.agent.cli.command.change.OutcomeReporter.End;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Waits for a backup or a restore test, which may take hours. The wait continues through a
 * failover, and ends if no node with a majority has answered for a minute.
 */
record OperationWaiter(OutcomeReporter outcome, String path) {
  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(1);
  private static final Duration SILENCE_LIMIT = Duration.ofMinutes(1);

  /**
   * Polls the status, ignoring any that is older than {@code ordered}, until {@code end} returns an
   * exit code for it. Returns nothing if no majority answers any more. Meanwhile, {@code progress}
   * gets one status a second.
   */
  Optional<Integer> follow(
      ApiRevision ordered,
      Function<JsonObject, Optional<Integer>> end,
      Consumer<JsonObject> progress) {
    Duration toldAt = PROGRESS_INTERVAL.negated();
    Waiter waiter = Waiter.of(outcome.request().terminal(), SILENCE_LIMIT);
    while (waiter.pause()) {
      Optional<JsonObject> status =
          status().filter(json -> ApiRevision.of(json).isAtLeast(ordered));
      if (status.isEmpty()) {
        continue;
      }
      Duration heardAt = outcome.elapsed();
      waiter.restart();
      Optional<Integer> code = status.flatMap(end);
      if (code.isPresent()) {
        return code;
      }
      if (heardAt.minus(toldAt).compareTo(PROGRESS_INTERVAL) >= 0) {
        toldAt = heardAt;
        progress.accept(status.get());
      }
    }
    return Optional.empty();
  }

  /**
   * Reports the outcome of the backup or restore test that was ordered at revision {@code ordered}.
   * The status shows only the newest {@code result}, which {@code end} and {@code message}
   * describe. If that result belongs to a later run, this run's outcome is read from the API's
   * record of the command, the {@link OperationResource}.
   */
  int conclude(ApiRevision ordered, JsonObject result, End end, String message) {
    if (ApiRevision.parse(result.shown("operation")).equals(ordered)) {
      return outcome.end(end, message);
    }
    ClusterClient nodes = outcome.request().nodes();
    Optional<OperationResource> own = OperationResource.verdict(nodes, path, ordered);
    if (own.isEmpty()) {
      return outcome.end(
          End.UNKNOWN,
          "a later run has ended, and no node remembers this run's result; see regent history");
    }
    return own.flatMap(OperationResource::failure)
        .map(why -> outcome.end(End.FAILED, why))
        .orElseGet(() ->
            outcome.end(
                End.DONE,
                end == End.DONE
                    ? "this run succeeded, and so did a later one: " + message
                    : "this run succeeded, but a later one failed: " + message));
  }

  /**
   * Reports success for a command that leaves no result in the status, unless the API's record of
   * the command, the {@link OperationResource}, shows a failure.
   */
  int confirm(ApiRevision ordered, String success) {
    ClusterClient nodes = outcome.request().nodes();
    return OperationResource.read(nodes, nodes, path, ordered)
        .flatMap(OperationResource::failure)
        .map(why -> outcome.end(End.FAILED, why))
        .orElseGet(() -> outcome.end(End.DONE, success));
  }

  /**
   * Reads the status. The answer of a node without a majority is ignored, because it may reflect a
   * ledger entry that will never be committed.
   */
  Optional<JsonObject> status() {
    return outcome
        .request()
        .nodes()
        .read(path)
        .filter(ClusterClient.Read::quorum)
        .map(ClusterClient.Read::json);
  }

  /**
   * Returns the result of the last backup or restore test, unless that run was ordered before the
   * revision {@code ordered}.
   *
   * @param work the part of the status that describes the backups, or the restore tests
   */
  static Optional<JsonObject> result(JsonObject work, ApiRevision ordered) {
    return work.object("last")
        .filter(last -> ApiRevision.parse(last.shown("operation")).isAtLeast(ordered));
  }
}
