package dev.regent.agent.cli;

import dev.regent.protocol.report.NodeReport;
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
final class RestartCommand extends Asking {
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

  RestartCommand() {
    super(
        new Syntax(
                "restart",
                """
                Restart the standbys one at a time, switch over, and then restart the old primary.
                Writes stop only during the switchover. No data is lost, except that unlogged
                tables are emptied. If the command is interrupted, run it again.
                """,
                Shared.with(NODE, PENDING, Change.AT, Change.DRY_RUN, LIMIT))
            .withExamples("regent restart --pending"),
        "Restart PostgreSQL on one node or on all nodes");
  }

  @Override
  String problem(Arguments arguments) {
    Optional<String> timeout = Change.timeoutProblem(arguments);
    if (timeout.isPresent()) {
      return timeout.get();
    }
    if (arguments.has(Change.AT.name()) && !arguments.has(NODE.name())) {
      return "--at requires --node; schedule each restart and the switchover separately";
    }
    return arguments.has(NODE.name()) && arguments.has(PENDING.name())
        ? "--node and --pending cannot be used together"
        : When.problem(arguments).orElse("");
  }

  @Override
  int run(Request request, Choice.Made.One database) {
    Optional<Json> status = request.nodes().read(database.path()).map(Nodes.Read::json);
    if (status.isEmpty()) {
      return noAnswer(request.nodes().failures(), request.terminal());
    }
    Outcome outcome = new Outcome(name(), database.name(), request);
    return new Run(outcome, database.path()).next(steps(request.arguments(), status.get()));
  }

  /** One thing to do: a path's last part, and the node that it is about. */
  private record Step(String verb, String node) {}

  private static List<Step> steps(Arguments arguments, Json status) {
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

  private static boolean isPending(Json node) {
    return node.objects("warnings").stream()
        .anyMatch(warning -> warning.shown("code").equals(NodeReport.Warning.PENDING_RESTART));
  }

  /** The steps while they are done, each of which begins when the one before it is finished. */
  private record Run(Outcome outcome, String path) {
    int next(List<Step> steps) {
      if (steps.isEmpty()) {
        return outcome.end(Outcome.End.DONE, "no node needs a restart");
      }
      Step step = steps.getFirst();
      Arguments arguments = outcome.request().arguments();
      if (arguments.has(Change.DRY_RUN.name())) {
        return outcome.end(
            Outcome.End.POSSIBLE,
            "dry run, nothing was changed; the command would "
                + text(steps)
                + unloggedNotice(steps));
      }
      JsonText body = new JsonText().text("by", outcome.request().terminal().person());
      if (step.verb().equals("restart")) {
        body.text("node", step.node());
      }
      Optional<Instant> at = When.of(arguments);
      if (at.isPresent()) {
        return new CommandCall(
                outcome, path + "/restart", body.text("at", at.get().toString()).end())
            .give(revision -> When.scheduled(outcome, at.get(), revision));
      }
      outcome.step(step.verb(), text(List.of(step)));
      if (step.verb().equals(SWITCHOVER)) {
        awaitFit();
      }
      return new CommandCall(outcome, path + "/" + step.verb(), body.end())
          .give(revision -> await(revision, steps));
    }

    /** A standby that has just come back is fit to take over a moment later. */
    private void awaitFit() {
      Duration end = timeout().plus(outcome.elapsed());
      String trial = new JsonText().flag("dryRun", true).end();
      while (outcome.elapsed().compareTo(end) < 0
          && outcome.request().nodes().command(path + "/" + SWITCHOVER, trial)
              instanceof NodeReply.Answered answered
          && answered.error().equals("unfit")
          && Wait.pause()) {}
    }

    private Duration timeout() {
      return outcome
          .request()
          .arguments()
          .value(Change.TIMEOUT.name())
          .flatMap(Amounts::duration)
          .orElse(TIMEOUT);
    }

    private int await(ShownRevision revision, List<Step> steps) {
      List<Step> rest = steps.subList(1, steps.size());
      return new Wait(outcome, path, timeout().plus(outcome.elapsed()))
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
      return more.isEmpty() ? outcome.end(Outcome.End.DONE, text) : next(more);
    }

    /** Before the next step another node could take over again. */
    private static Goal.Progress judge(Step step, boolean goesOn, Json now) {
      if (goesOn && !now.is("redundant")) {
        return new Goal.Progress.Going();
      }
      return step.verb().equals("restart")
          ? Goal.TASK.judge(new Json(Map.of()), Optional.of(step.node()), now)
          : Goal.OTHER_PRIMARY.judge(
              new Json(Map.of("primary", step.node())), Optional.empty(), now);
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
