package dev.regent.agent.cli;

import java.util.Optional;

/**
 * {@code regent start}: ends the pause of {@code regent stop}. The last primary then starts as the
 * primary (H6), and the standbys follow it.
 */
final class StartCommand extends Asking {
  StartCommand() {
    super(
        new Syntax(
                "start",
                """
                Start PostgreSQL on every data node after regent stop, and wait until the primary
                accepts writes. The daemons must be running.
                """,
                Shared.with(StopCommand.LIMIT))
            .withExamples("regent start"),
        "Start PostgreSQL on all nodes after regent stop");
  }

  @Override
  String problem(Arguments arguments) {
    return Change.timeoutProblem(arguments).orElse("");
  }

  @Override
  int run(Request request, Choice.Made.One database) {
    Optional<Json> status = request.nodes().read(database.path()).map(Nodes.Read::json);
    if (status.isEmpty()) {
      return noAnswer(request.nodes().failures(), request.terminal());
    }
    Outcome outcome = new Outcome(name(), database.name(), request);
    Wait wait = new Wait(outcome, database.path(), StopCommand.timeout(request.arguments()));
    Json before = status.get();
    if (!before.is("paused")) {
      return awaitPrimary(wait, ShownRevision.of(before), before);
    }
    String body = new JsonText().text("by", request.terminal().person()).end();
    return new CommandCall(outcome, database.path() + "/resume", body)
        .give(revision -> awaitPrimary(wait, revision, before));
  }

  private static int awaitPrimary(Wait wait, ShownRevision from, Json before) {
    return wait.until(from, now -> Goal.PRIMARY.judge(before, Optional.empty(), now));
  }
}
