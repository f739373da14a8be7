package dev.regent.agent.cli.command.backup;

import dev.regent.agent.cli.client.ApiRevision;
import dev.regent.agent.cli.client.DatabaseSelection;
import dev.regent.agent.cli.client.JsonBuilder;
import dev.regent.agent.cli.client.JsonObject;
import dev.regent.agent.cli.command.DatabaseCommand;
import dev.regent.agent.cli.command.change.ChangeDefinition;
import dev.regent.agent.cli.command.change.CommandCall;
import dev.regent.agent.cli.command.change.OutcomeReporter;
import dev.regent.agent.cli.command.change.OutcomeReporter.End;
import dev.regent.agent.cli.syntax.Arguments;
import dev.regent.agent.cli.syntax.CommonOptions;
import dev.regent.agent.cli.syntax.Option;
import dev.regent.agent.cli.syntax.Syntax;
import dev.regent.agent.cli.terminal.Units;
import dev.regent.controller.http.view.text.DelayText;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** {@code regent backup test}. */
final class BackupTestCommand extends DatabaseCommand {
  private static final String NEVER = "never";

  private static final Option EVERY =
      Option.value(
          "--every",
          "TIME",
          "Set the time between scheduled tests, such as 1d, or never, instead of running one. The"
              + " default is 7d.");
  private static final Option NO_WAIT =
      Option.flag("--no-wait", "Return as soon as the test is ordered.");

  BackupTestCommand() {
    super(
        new Syntax(
                "backup test",
                """
                Restore the newest backup and all later WAL into a temporary directory on a standby,
                and check it with pg_amcheck. The standby needs free space for a second copy of the
                database. The command exits with 1 if the test fails.
                """,
                CommonOptions.with(EVERY, NO_WAIT, ChangeDefinition.DRY_RUN))
            .withExamples("regent backup test", "regent backup test --every 1d"),
        "");
  }

  @Override
  protected String problem(Arguments arguments) {
    return arguments
        .value(EVERY.name())
        .filter(time -> !time.equals(NEVER) && DelayText.parse(time).isEmpty())
        .map("--every must be a time such as 12h or 7d, or never, got: "::concat)
        .orElse("");
  }

  @Override
  protected int run(Request request, DatabaseSelection.Made.One database) {
    JsonBuilder body =
        new JsonBuilder()
            .flag("dryRun", request.arguments().has(ChangeDefinition.DRY_RUN.name()))
            .text("by", request.terminal().person());
    Optional<String> every = request.arguments().value(EVERY.name());
    every.ifPresent(time -> body.text("every", time.equals(NEVER) ? "0" : time));
    OutcomeReporter outcome = new OutcomeReporter(name(), database.name(), request);
    return new CommandCall(outcome, database.path() + "/restore-test", body.end())
        .give(revision -> {
          if (every.isPresent()) {
            return outcome.end(End.DONE, "stored at revision " + revision);
          }
          return request.arguments().has(NO_WAIT.name())
              ? outcome.end(End.ACCEPTED, "accepted at revision " + revision)
              : await(outcome, database.path(), revision);
        });
  }

  private static int await(OutcomeReporter outcome, String path, ApiRevision ordered) {
    Set<String> announced = new HashSet<>();
    OperationWaiter waiter = new OperationWaiter(outcome, path);
    return waiter
        .follow(
            ordered,
            status -> tests(status).flatMap(tests -> end(waiter, tests, ordered)),
            status ->
                tests(status)
                    .flatMap(tests -> tests.text("runningOn"))
                    .filter(announced::add)
                    .ifPresent(
                        node -> outcome.step("restore-test", node + " is restoring the backup")))
        .orElseGet(() ->
            outcome.end(
                End.UNKNOWN,
                "the test is ordered, but no majority answers; see regent status later"));
  }

  private static Optional<Integer> end(
      OperationWaiter waiter, JsonObject tests, ApiRevision ordered) {
    OutcomeReporter outcome = waiter.outcome();
    Optional<JsonObject> ended = OperationWaiter.result(tests, ordered);
    if (ended.isEmpty() && tests.text("runningOn").isEmpty()) {
      return Optional.of(
          outcome.end(
              End.FAILED,
              "the repository or the major version changed during the test; run it again"));
    }
    return ended.map(result ->
        result.is("passed")
            ? waiter.conclude(ordered, result, End.DONE, success(result, tests))
            : waiter.conclude(ordered, result, End.FAILED, result.shown("detail")));
  }

  private static Optional<JsonObject> tests(JsonObject status) {
    return status.object("backups").flatMap(backups -> backups.object("restoreTest"));
  }

  private static String success(JsonObject result, JsonObject tests) {
    return "%s; the restore took %s"
        .formatted(result.shown("detail"), Units.time(tests.number("restoreMs").orElseThrow()));
  }
}
