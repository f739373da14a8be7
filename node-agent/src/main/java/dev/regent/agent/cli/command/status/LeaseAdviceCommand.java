package dev.regent.agent.cli.command.status;

import dev.regent.agent.cli.client.DatabaseSelection;
import dev.regent.agent.cli.client.JsonObject;
import dev.regent.agent.cli.command.CommandGroup;
import dev.regent.agent.cli.command.DatabaseCommand;
import dev.regent.agent.cli.syntax.CommonOptions;
import dev.regent.agent.cli.syntax.Syntax;
import dev.regent.agent.cli.terminal.Table;
import dev.regent.agent.cli.terminal.Text;
import dev.regent.agent.cli.terminal.Units;
import dev.regent.protocol.report.SilenceSummary;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * {@code regent lease advise}: shows how many failovers each timing profile would have caused in
 * recent days, judging by how long the primary's lease went unrenewed or PostgreSQL hung. A profile
 * sets the length of the lease.
 */
public final class LeaseAdviceCommand extends DatabaseCommand {

  private LeaseAdviceCommand() {
    super(
        new Syntax(
                "lease advise",
                """
                Show how many failovers each profile would have caused during the last 7 days,
                and which profile is the shortest safe one. The evidence is the times in which
                the primary could not renew its lease or PostgreSQL hung, and its round trip to the
                farthest voter. Use regent set-profile to follow the advice. Scripts should use
                regent status --json.
                """,
                CommonOptions.REACHING)
            .withExamples("regent lease advise"),
        "");
  }

  /** Returns {@code regent lease} with its subcommands. */
  public static CommandGroup group() {
    return new CommandGroup(
        "lease", "Show which length of the lease is safe", List.of(new LeaseAdviceCommand()));
  }

  @Override
  protected int run(Request request, DatabaseSelection.Made.One database) {
    return showStatus(request, database, LeaseAdviceCommand::text);
  }

  private static Text text(JsonObject status) {
    Optional<JsonObject> known = status.object("lease").flatMap(lease -> lease.object("advice"));
    if (known.isEmpty()) {
      return new Text()
          .line(
              "Node %s runs a release that does not record silences; upgrade it first."
                  .formatted(status.shown("answeredBy")));
    }
    JsonObject advice = known.get();
    return new Text()
        .line(status.shown("name") + ": the profile is " + StatusText.profile(status).orElseThrow())
        .line(
            "The primary was observed for %s of the last %d days."
                .formatted(observed(advice.number("observedMs").orElse(0L)), SilenceSummary.DAYS))
        .line(roundTrip(advice))
        .blankLine()
        .add(profiles(advice))
        .add(silences(advice))
        .blankLine()
        .line(advice.shown("text"));
  }

  private static String roundTrip(JsonObject advice) {
    return advice
        .object("roundTrip")
        .map(trip ->
            "A round trip from %s to the farthest voter, %s, takes %s ms."
                .formatted(trip.shown("from"), trip.shown("to"), trip.shown("durationMs")))
        .orElse("The round trips to the voters have not been measured.");
  }

  private static String observed(long millis) {
    long hours = Duration.ofMillis(millis).toHours();
    return hours < 2 ? Units.time(millis) : hours + " hours";
  }

  private static Text profiles(JsonObject advice) {
    Table table = Table.withHeader("PROFILE", "LEASE", "TOLERATES", "ROUND TRIP", "FAILOVERS");
    for (JsonObject profile : advice.objects("profiles")) {
      table.row(
          profile.shown("profile"),
          time(profile, "ttlMs"),
          time(profile, "toleratesMs"),
          profile.number("roundTripMs").map(millis -> "up to " + millis + " ms").orElse("-"),
          profile.shown("failovers"));
    }
    return table.lines();
  }

  private static Text silences(JsonObject advice) {
    if (advice.objects("silences").isEmpty()) {
      return new Text();
    }
    Table table = Table.withHeader("SILENCE", "NODE", "ENDED", "CAUSE");
    for (JsonObject silence : advice.objects("silences")) {
      table.row(
          (silence.is("cutShort") ? "at least " : "") + time(silence, "durationMs"),
          silence.shown("node"),
          silence.shown("endedAt"),
          silence.shown("cause").equals("postgres") ? "PostgreSQL hung" : "lease not renewed");
    }
    return new Text().blankLine().add(table.lines());
  }

  private static String time(JsonObject object, String field) {
    return object.number(field).map(Units::time).orElse("-");
  }
}
