package dev.regent.agent.cli.command.change;

import dev.regent.agent.cli.ExitCodes;
import dev.regent.agent.cli.client.ApiRevision;
import dev.regent.agent.cli.client.JsonBuilder;
import dev.regent.agent.cli.client.JsonObject;
import dev.regent.agent.cli.command.change.CompletionCondition.Progress;
import dev.regent.agent.cli.command.change.OutcomeReporter.End;
import dev.regent.agent.cli.terminal.Units;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/** Checks an upgrade of PostgreSQL and starts it, or follows the one that is under way. */
final class UpgradeStart {
  private static final long POOLER_PATIENCE_MS = 60_000;
  private static final String VERB = "upgrade-postgres";

  private final UpgradeWatch watch;
  private final OutcomeReporter outcome;
  private final int to;
  private final boolean isOnline;
  private final UpgradeNodeChecks nodes;

  UpgradeStart(UpgradeWatch watch, int to) {
    this.watch = watch;
    this.outcome = watch.outcome();
    this.to = to;
    this.isOnline = watch.has(UpgradePostgresCommand.ONLINE);
    this.nodes = new UpgradeNodeChecks(watch, to);
  }

  int begin(JsonObject status) {
    boolean checksOnly = watch.has(UpgradePostgresCommand.CHECK);
    Optional<JsonObject> last =
        status.object("upgrade").filter(one -> !one.shown("stage").equals("aborted"));
    if (last.filter(one -> !checksOnly && isSame(one)).isPresent()) {
      ApiRevision started =
          ApiRevision.of(new JsonObject(Map.of("revision", last.get().shown("operation"))));
      return watch.followAgain(status, upgrade -> judge(started, upgrade));
    }
    if (last.filter(one -> one.is("running")).isPresent()) {
      return outcome.end(End.REFUSED, "another upgrade is under way: " + last.get().shown("text"));
    }
    nodes.check(status);
    watch.refusal(VERB, body("0")).ifPresent(nodes.obstacles()::add);
    Optional<Long> pause = nodes.ofPrimary("pauseMs").map(Long::valueOf);
    if (!isOnline && status.object("pooler").isPresent() && pause.orElse(0L) > POOLER_PATIENCE_MS) {
      nodes
          .notes()
          .add("the pooler holds statements for 60 s, so its clients will get errors after that");
    }
    nodes.notes().forEach(note -> outcome.step("note", note));
    if (!nodes.obstacles().isEmpty() || pause.isEmpty()) {
      return watch.refuse(nodes.obstacles());
    }
    String expected =
        "PostgreSQL %s can be upgraded to %d%s"
            .formatted(
                nodes.ofPrimary("version").orElseThrow(),
                to,
                isOnline ? " online" : ", with a write pause of about " + Units.time(pause.get()));
    if (checksOnly) {
      return outcome.end(End.POSSIBLE, expected + "; nothing was changed");
    }
    outcome.step("check", expected);
    return watch.confirmed(
        isOnline
            ? "Each data node makes a copy of the database, and changes of schemas will be refused."
            : "Direct sessions will be disconnected, and a completed upgrade cannot be undone.",
        this::start);
  }

  private boolean isSame(JsonObject upgrade) {
    return upgrade.shown("to").equals(Integer.toString(to))
        && (upgrade.is("online") == isOnline || !upgrade.is("running"));
  }

  private JsonBuilder body(String systemId) {
    // The request needs a current version that is lower than the target version. If the primary has
    // reported no such version, the checks have already listed that as an obstacle, and the version
    // just below the target is sent as a placeholder.
    int from =
        nodes
            .ofPrimary("version")
            .map(Integer::valueOf)
            .filter(major -> major > 0 && major < to)
            .orElse(Math.max(1, to - 1));
    JsonBuilder body =
        watch.body().number("from", from).number("to", to).text("systemId", systemId);
    return isOnline ? body.flag("online", true) : body;
  }

  private int start() {
    Optional<String> systemId = nodes.prepare();
    if (systemId.isEmpty()) {
      return watch.refuse(nodes.obstacles());
    }
    AtomicBoolean isAccepted = new AtomicBoolean();
    int code =
        watch
            .call(VERB, body(systemId.get()))
            .give(revision -> {
              isAccepted.set(true);
              return watch.follow(
                  revision, revision.toString(), upgrade -> judge(revision, upgrade));
            });
    if (!isAccepted.get() && code == ExitCodes.FAILED) {
      nodes.cancel(systemId.get());
    }
    return code;
  }

  private Progress judge(ApiRevision started, JsonObject upgrade) {
    return switch (upgrade.shown("stage")) {
      case "replicating" -> new Progress.Reached(upgrade.shown("text"));
      case "completed" -> watch.completed(started, upgrade);
      case "aborted" ->
          new Progress.Missed(
              "the upgrade was aborted, and the cluster stays on PostgreSQL %s: %s"
                  .formatted(
                      upgrade.shown("from"),
                      upgrade
                          .text("failure")
                          .or(() -> watch.entry(started, "upgrade-aborted", "why"))
                          .orElse("see regent history")));
      default -> new Progress.Going();
    };
  }
}
