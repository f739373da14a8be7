package dev.regent.agent.cli.command.change;

import dev.regent.agent.cli.client.ApiRevision;
import dev.regent.agent.cli.client.JsonObject;
import dev.regent.agent.cli.command.change.CompletionCondition.Progress;
import dev.regent.agent.cli.command.change.OutcomeReporter.End;
import java.util.Optional;
import java.util.function.Function;

/**
 * The actions on a major upgrade of PostgreSQL that is under way. The operator can abort it. In an
 * online upgrade, where both versions run side by side, the operator can also switch clients to the
 * other version, or finish the upgrade, which deletes the old version's data.
 */
record UpgradeActions(UpgradeWatch watch, JsonObject status) {
  private static final String SWITCH = "switch-upgrade";

  /**
   * Lets one of the two major versions of an online upgrade take over, and returns the exit code.
   *
   * @param field the field of the upgrade's status that names the version: {@code to} for the new
   *     one, or {@code from} for the old one
   */
  int switchTo(String field) {
    if (online().isEmpty()) {
      return refuseWithoutUpgrade();
    }
    String version = online().get().shown(field);
    if (online().get().shown("serving").equals(version)) {
      return online().get().shown("stage").equals("stopping")
          ? watch
              .outcome()
              .end(End.REFUSED, online().get().shown("text") + "; wait for that switch")
          : watch.followAgain(
              status, upgrade -> switched(ApiRevision.of(status), upgrade, version));
    }
    int to = Integer.parseInt(version);
    UpgradeNodeChecks nodes = new UpgradeNodeChecks(watch, to);
    watch.refusal(SWITCH, watch.body().number("to", to)).ifPresent(nodes.obstacles()::add);
    nodes.checkCopies(status);
    if (!nodes.obstacles().isEmpty()) {
      return watch.refuse(nodes.obstacles());
    }
    if (watch.has(UpgradePostgresCommand.CHECK)) {
      return watch.outcome().end(End.POSSIBLE, "PostgreSQL %d can take over".formatted(to));
    }
    return watch.confirmed(
        "Direct sessions will be disconnected, and unlogged tables will be emptied.",
        () ->
            watch
                .call(SWITCH, watch.body().number("to", to))
                .give(
                    accepted -> follow(accepted, upgrade -> switched(accepted, upgrade, version))));
  }

  private Progress switched(ApiRevision accepted, JsonObject upgrade, String version) {
    String stage = upgrade.shown("stage");
    if (!upgrade.shown("serving").equals(version)) {
      return stage.equals("stopping")
          ? new Progress.Going()
          : new Progress.Missed(
              "the switch was canceled, and PostgreSQL %s keeps serving: %s"
                  .formatted(
                      upgrade.shown("serving"),
                      watch
                          .entry(accepted, "upgrade-switch-canceled", "why")
                          .orElse("see regent history")));
    }
    if (upgrade.text("failure").isPresent()) {
      return new Progress.Missed(upgrade.shown("text"));
    }
    return stage.matches("switching|synchronizing")
        ? new Progress.Going()
        : new Progress.Reached(upgrade.shown("text"));
  }

  int finish() {
    if (online().isEmpty()) {
      return refuseWithoutUpgrade();
    }
    return watch
        .refusal("finish-upgrade", watch.body())
        .map(why -> watch.outcome().end(End.REFUSED, why))
        .orElseGet(() ->
            watch.confirmed(
                "The old version's data will be deleted, and there will be no way back.",
                () ->
                    watch
                        .call("finish-upgrade", watch.body())
                        .give(accepted ->
                            follow(
                                accepted,
                                upgrade ->
                                    upgrade.is("running")
                                        ? new Progress.Going()
                                        : watch.completed(accepted, upgrade)))));
  }

  int abort() {
    return watch
        .call("abort-upgrade", watch.body())
        .give(accepted ->
            follow(
                accepted,
                upgrade ->
                    upgrade.shown("stage").equals("aborted")
                        ? new Progress.Reached(
                            "the upgrade is aborted, and the cluster stays on PostgreSQL "
                                + upgrade.shown("from"))
                        : new Progress.Going()));
  }

  private int follow(ApiRevision accepted, Function<JsonObject, Progress> judgement) {
    return watch.follow(
        accepted,
        status.object("upgrade").map(one -> one.shown("operation")).orElse(""),
        judgement);
  }

  private Optional<JsonObject> online() {
    return status.object("upgrade").filter(one -> one.is("online") && one.is("running"));
  }

  private int refuseWithoutUpgrade() {
    return watch
        .outcome()
        .end(
            End.REFUSED,
            "no online upgrade is under way"
                + status
                    .object("upgrade")
                    .map(last -> "; " + last.shown("text"))
                    .orElse("; start one with --to VERSION --online"));
  }
}
