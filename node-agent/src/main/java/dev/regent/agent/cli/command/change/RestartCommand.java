package dev.regent.agent.cli.command.change;

import dev.regent.agent.cli.client.ApiRevision;
import dev.regent.agent.cli.client.ClusterClient;
import dev.regent.agent.cli.client.DatabaseSelection;
import dev.regent.agent.cli.client.JsonBuilder;
import dev.regent.agent.cli.client.JsonObject;
import dev.regent.agent.cli.client.NodeReply;
import dev.regent.agent.cli.command.DatabaseCommand;
import dev.regent.agent.cli.syntax.Arguments;
import dev.regent.agent.cli.syntax.CommonOptions;
import dev.regent.agent.cli.syntax.Option;
import dev.regent.agent.cli.syntax.Syntax;
import dev.regent.agent.cli.terminal.Units;
import dev.regent.protocol.report.WarningCode;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * {@code regent restart}. It restarts the standbys in turn, switches over, and restarts the old
 * primary as a standby. The database keeps serving if the command is interrupted at any point.
 */
public final class RestartCommand extends DatabaseCommand {
  private static final String SWITCHOVER = "switchover";
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  private static final Option LIMIT =
      Option.value(
          "--timeout",
          "TIME",
          "Wait at most this long for each step, such as 30s or 1h. The default is 5min.");
  private static final Option NODE =
      Option.value("--node", "NODE", "Restart only this node. The default is all data nodes.");
  private static final Option PENDING =
      Option.flag("--pending", "Restart only the nodes on which a changed setting requires it.");

  public RestartCommand() {
    super(
        new Syntax(
                "restart",
                """
                Restart the standbys one at a time, switch over, and then restart the old primary.
                Writes stop only during the switchover. No data is lost, except that unlogged
                tables are emptied. If the command is interrupted, run it again.
                """,
                CommonOptions.with(
                    NODE, PENDING, ChangeDefinition.AT, ChangeDefinition.DRY_RUN, LIMIT))
            .withExamples("regent restart --pending"),
        "Restart PostgreSQL on one node or on all nodes");
  }

  @Override
  protected String problem(Arguments arguments) {
    Optional<String> timeout = ChangeDefinition.timeoutProblem(arguments);
    if (timeout.isPresent()) {
      return timeout.get();
    }
    if (arguments.has(ChangeDefinition.AT.name()) && !arguments.has(NODE.name())) {
      return "--at requires --node; schedule each restart and the switchover separately";
    }
    return arguments.has(NODE.name()) && arguments.has(PENDING.name())
        ? "--node and --pending cannot be used together"
        : ScheduledTime.problem(arguments).orElse("");
  }

  @Override
  protected int run(Request request, DatabaseSelection.Made.One database) {
    Optional<JsonObject> status =
        request.nodes().read(database.path()).map(ClusterClient.Read::json);
    if (status.isEmpty()) {
      return noAnswer(request.nodes().failures(), request.terminal());
    }
    OutcomeReporter outcome = new OutcomeReporter(name(), database.name(), request);
    return new Run(outcome, database.path()).next(steps(request.arguments(), status.get()));
  }

  /** One thing to do: a path's last part, and the node that it is about. */
  private record Step(String verb, String node) {}

  private static List<Step> steps(Arguments arguments, JsonObject status) {
    if (arguments.has(NODE.name())) {
      return List.of(new Step("restart", arguments.value(NODE.name()).orElseThrow()));
    }
    List<String> nodes =
        status.objects("nodes").stream()
            .filter(node -> !node.shown("role").equals("witness"))
            .filter(node -> !arguments.has(PENDING.name()) || isPending(node))
            .map(node -> node.shown("node"))
            .toList();
    String primary = status.shown("primary");
    List<Step> steps = new ArrayList<>();
    nodes.stream()
        .filter(node -> !node.equals(primary))
        .forEach(node -> steps.add(new Step("restart", node)));
    if (nodes.contains(primary)) {
      boolean hasStandby = status.objects("nodes").stream().anyMatch(node -> node.is("streaming"));
      if (hasStandby) {
        steps.add(new Step(SWITCHOVER, primary));
      }
      steps.add(new Step("restart", primary));
    }
    return steps;
  }

  private static boolean isPending(JsonObject node) {
    return node.objects("warnings").stream()
        .anyMatch(warning -> warning.shown("code").equals(WarningCode.PENDING_RESTART.text()));
  }

  /** The steps while they are done, each of which begins when the one before it is finished. */
  private record Run(OutcomeReporter outcome, String path) {
    int next(List<Step> steps) {
      if (steps.isEmpty()) {
        return outcome.end(OutcomeReporter.End.DONE, "no node needs a restart");
      }
      Step step = steps.getFirst();
      Arguments arguments = outcome.request().arguments();
      if (arguments.has(ChangeDefinition.DRY_RUN.name())) {
        return outcome.end(
            OutcomeReporter.End.POSSIBLE,
            "dry run, nothing was changed; the command would "
                + text(steps)
                + unloggedNotice(steps));
      }
      JsonBuilder body = new JsonBuilder().text("by", outcome.request().terminal().person());
      if (step.verb().equals("restart")) {
        body.text("node", step.node());
      }
      Optional<Instant> at = ScheduledTime.of(arguments);
      if (at.isPresent()) {
        return new CommandCall(
                outcome, path + "/restart", body.text("at", at.get().toString()).end())
            .give(revision -> ScheduledTime.scheduled(outcome, at.get(), revision));
      }
      awaitDaemons();
      outcome.step(step.verb(), text(List.of(step)));
      if (step.verb().equals(SWITCHOVER)) {
        awaitFit();
      }
      return new CommandCall(outcome, path + "/" + step.verb(), body.end())
          .give(revision -> await(revision, steps));
    }

    private void awaitDaemons() {
      outcome
          .request()
          .nodes()
          .read(path)
          .ifPresent(read -> PlannedChangeWait.await(outcome, path, read.json(), timeout()));
    }

    /** A standby that has just come back is fit to take over a moment later. */
    private void awaitFit() {
      Duration end = timeout().plus(outcome.elapsed());
      String trial = new JsonBuilder().flag("dryRun", true).end();
      while (outcome.elapsed().compareTo(end) < 0
          && outcome.request().nodes().command(path + "/" + SWITCHOVER, trial)
              instanceof NodeReply.Answered answered
          && answered.error().equals("unfit")
          && CompletionWaiter.pause()) {}
    }

    private Duration timeout() {
      return outcome
          .request()
          .arguments()
          .value(ChangeDefinition.TIMEOUT.name())
          .flatMap(Units::duration)
          .orElse(TIMEOUT);
    }

    private int await(ApiRevision revision, List<Step> steps) {
      List<Step> rest = steps.subList(1, steps.size());
      return new CompletionWaiter(outcome, path, timeout().plus(outcome.elapsed()))
          .until(
              revision,
              now -> judge(steps.getFirst(), !rest.isEmpty(), now),
              text -> rest.isEmpty() ? finished(text) : next(rest));
    }

    /** A setting that was changed just before is known of all nodes a moment later. */
    private int finished(String text) {
      Arguments arguments = outcome.request().arguments();
      List<Step> more =
          arguments.has(PENDING.name())
              ? outcome
                  .request()
                  .nodes()
                  .read(path)
                  .map(read -> steps(arguments, read.json()))
                  .orElse(List.of())
              : List.of();
      return more.isEmpty() ? outcome.end(OutcomeReporter.End.DONE, text) : next(more);
    }

    /** Before the next step another node could take over again. */
    private static CompletionCondition.Progress judge(Step step, boolean goesOn, JsonObject now) {
      if (goesOn && !now.is("redundant")) {
        return new CompletionCondition.Progress.Going();
      }
      return step.verb().equals("restart")
          ? CompletionCondition.TASK.judge(new JsonObject(Map.of()), Optional.of(step.node()), now)
          : CompletionCondition.OTHER_PRIMARY.judge(
              new JsonObject(Map.of("primary", step.node())), Optional.empty(), now);
    }

    /** The primary comes back through recovery, or is replaced by a standby. */
    private String unloggedNotice(List<Step> steps) {
      Optional<String> primary =
          outcome.request().nodes().read(path).map(read -> read.json().shown("primary"));
      return steps.stream().anyMatch(step -> primary.equals(Optional.of(step.node())))
          ? ", which empties any unlogged tables"
          : "";
    }

    private static String text(List<Step> steps) {
      return String.join(
          ", then ",
          steps.stream()
              .map(step ->
                  step.verb().equals("restart")
                      ? "restart PostgreSQL on " + step.node()
                      : "switch over from " + step.node())
              .toList());
    }
  }
}
