package dev.regent.agent.cli.command.status;

import dev.regent.agent.cli.client.JsonObject;
import dev.regent.agent.cli.terminal.Table;
import dev.regent.agent.cli.terminal.Units;

/** The table of voters in the status, with the lease grant of each. */
record VoterTable(JsonObject status) {
  /**
   * The age from which the report of a lease grant is shown as stale. Voters report their grants to
   * the coordinator with every heartbeat.
   */
  private static final long OLD_MILLIS = 3_000;

  Table table() {
    Table table = Table.withHeader("VOTER", "ROLE", "LAST CONTACT", "REVISION", "LEASE GRANT");
    for (JsonObject voter : status.objects("voters")) {
      table.row(
          voter.shown("node"),
          (voter.is("witness") ? "witness" : "data") + (voter.is("leader") ? ", coordinator" : ""),
          contact(voter),
          voter.shown("acceptedRevision"),
          voter.object("slot").filter(_ -> isTold(voter)).map(VoterTable::slot).orElse("-"));
    }
    return table;
  }

  /**
   * Returns whether the answering node knows this voter's current lease grant. Only the coordinator
   * knows those of other voters.
   */
  private boolean isTold(JsonObject voter) {
    return isSelf(voter) || status.text("leader").equals(status.text("answeredBy"));
  }

  private boolean isSelf(JsonObject voter) {
    return voter.text("node").equals(status.text("answeredBy"));
  }

  private String contact(JsonObject voter) {
    return isSelf(voter) ? "this node" : voter.number("contactAgeMs").map(Units::ago).orElse("-");
  }

  private static String slot(JsonObject slot) {
    long age = slot.number("ageMs").orElse(0L);
    if (age > OLD_MILLIS) {
      return "no report for " + Units.time(age);
    }
    long remaining = slot.number("remainingMs").orElse(0L) - age;
    return slot.is("free") || remaining <= 0
        ? "free"
        : "%s for %s".formatted(slot.text("token").orElse("unknown token"), Units.time(remaining));
  }
}
