package dev.regent.agent.cli.command.status;

import dev.regent.agent.cli.client.JsonObject;
import dev.regent.agent.cli.terminal.Table;
import dev.regent.agent.cli.terminal.Units;
import java.util.Optional;

/** The lines of {@code regent status} about backups. */
final class BackupFacts {
  private BackupFacts() {}

  static void addTo(Table table, JsonObject backups) {
    String running = backups.object("running").isPresent() ? "; a backup is running" : "";
    table.row(
        "  last backup",
        newest(backups, "recent")
                .map(one -> "%s (%s)".formatted(one.shown("at"), one.shown("type")))
                .orElse("none")
            + running);
    table.row(
        "  restorable",
        newest(backups, "periods")
            .map(period -> "from %s to %s".formatted(period.shown("from"), end(period, backups)))
            .orElse("nothing"));
    backups.object("restoreTest").ifPresent(tests -> table.row("  restore test", tested(tests)));
  }

  private static String tested(JsonObject tests) {
    return tests
            .object("last")
            .map(last -> (last.is("passed") ? "passed " : "failed ") + last.shown("at"))
            .orElse("none yet")
        + tests
            .number("restoreMs")
            .map(Units::time)
            .map("; a restore takes about "::concat)
            .orElse("")
        + tests.text("runningOn").map("; running on "::concat).orElse("");
  }

  private static String end(JsonObject period, JsonObject backups) {
    if (period.text("missing").isPresent()) {
      return period.shown("until");
    }
    return backups.is("archiving") ? "the present" : "at least " + period.shown("until");
  }

  private static Optional<JsonObject> newest(JsonObject backups, String list) {
    return backups.objects(list).reversed().stream().findFirst();
  }
}
