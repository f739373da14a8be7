package dev.regent.agent.cli.command.backup;

import dev.regent.agent.cli.ExitCodes;
import dev.regent.agent.cli.client.ClusterClient;
import dev.regent.agent.cli.client.DatabaseSelection;
import dev.regent.agent.cli.client.JsonObject;
import dev.regent.agent.cli.command.DatabaseCommand;
import dev.regent.agent.cli.command.Waiter;
import dev.regent.agent.cli.command.status.ProgressText;
import dev.regent.agent.cli.syntax.CommonOptions;
import dev.regent.agent.cli.syntax.Syntax;
import dev.regent.agent.cli.terminal.Table;
import dev.regent.agent.cli.terminal.Text;
import dev.regent.protocol.text.ByteFormat;
import java.util.Comparator;
import java.util.Optional;

/** {@code regent backup list}. */
final class BackupListCommand extends DatabaseCommand {
  BackupListCommand() {
    super(
        new Syntax(
                "backup list",
                """
                Read the repository, and list its backups, the periods that can be restored, and any
                gaps in the WAL archive. Times are in UTC.
                """,
                CommonOptions.with())
            .withExamples("regent backup list"),
        "");
  }

  @Override
  protected int run(Request request, DatabaseSelection.Made.One database) {
    return withStatus(request, database, read -> listBackups(request, database, read.json()));
  }

  private int listBackups(Request request, DatabaseSelection.Made.One database, JsonObject status) {
    Optional<JsonObject> plan = status.object("backups");
    if (plan.isEmpty()) {
      return failed(request, "backups are not set up; run regent backup setup");
    }
    String path = database.path() + "/backups";
    ClusterClient node =
        request.nodes().withoutWitnesses().readAll(path).stream()
            .max(
                Comparator.comparing(
                    read -> read.json().text("answeredBy").equals(status.text("primary"))))
            .map(read -> request.nodes().only(read.node()))
            .orElseGet(request.nodes()::withoutWitnesses);
    Optional<ClusterClient.Read> list = node.read(path + "?refresh=true");
    Waiter waiter = Waiter.unlimited();
    while (list.filter(read -> read.json().is("reading")).isPresent() && waiter.pause()) {
      list = node.read(path);
    }
    return list.isPresent()
        ? print(request, plan.get(), list.get())
        : noAnswer(node.failures(), request.terminal());
  }

  private int print(Request request, JsonObject plan, ClusterClient.Read list) {
    Optional<String> error = list.json().text("error");
    if (request.json()) {
      request.terminal().printJson(list.body());
    } else if (error.isEmpty()) {
      request.terminal().print(text(plan, list.json()));
    }
    return error
        .or(() -> list.json().object("second").flatMap(second -> second.text("error")))
        .map(why -> failed(request, list.json().shown("answeredBy") + ": " + why))
        .orElse(ExitCodes.OK);
  }

  private int failed(Request request, String message) {
    request.terminal().err().printf("regent %s: %s%n", name(), message);
    return ExitCodes.FAILED;
  }

  private static Text text(JsonObject plan, JsonObject list) {
    Table facts = Table.withoutHeader();
    facts.row(
        "repository", "%s (stanza %s)".formatted(plan.shown("repository"), plan.shown("stanza")));
    facts.row("schedule", ScheduleOptions.text(ScheduleOptions.present(plan)));
    facts.row("next backup", list.shown("nextAt"));
    list.object("progress").ifPresent(it -> facts.row("running", ProgressText.copying(it)));
    Text text = addContents(facts.lines(), list);
    list.object("second")
        .filter(second -> second.text("error").isEmpty())
        .ifPresent(second ->
            addContents(
                text.blankLine().line("second repository " + second.shown("repository")), second));
    return text;
  }

  private static Text addContents(Text text, JsonObject list) {
    text.blankLine().add(backups(list).lines()).blankLine();
    for (JsonObject period : list.objects("periods")) {
      text.line("restorable from %s to %s".formatted(period.shown("from"), period.shown("until")));
      period
          .text("missing")
          .ifPresent(name -> text.labelled("gap", "the archive lacks the WAL segment " + name));
    }
    return list.objects("periods").isEmpty() ? text.line("Nothing can be restored yet.") : text;
  }

  private static Table backups(JsonObject list) {
    Table table = Table.withHeader("BACKUP", "TYPE", "FINISHED", "TL", "DATABASE", "STORED", "PG");
    for (JsonObject backup : list.objects("backups")) {
      table.row(
          backup.shown("label"),
          backup.shown("type"),
          backup.shown("finishedAt"),
          backup.shown("timeline"),
          ByteFormat.of(backup.number("databaseBytes").orElse(0L)),
          ByteFormat.of(backup.number("repositoryBytes").orElse(0L)),
          backup.shown("postgresVersion"),
          remark(backup));
    }
    return table;
  }

  private static String remark(JsonObject backup) {
    if (!backup.is("usable")) {
      return "not usable: another timeline, or its WAL is missing";
    }
    return backup.is("damaged") ? "damaged: it has pages with wrong checksums" : "";
  }
}
