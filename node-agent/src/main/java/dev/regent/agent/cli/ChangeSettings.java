package dev.regent.agent.cli;

import java.util.List;

/** Changes PostgreSQL's settings on all data nodes as the command line says. */
final class ChangeSettings extends Asking {
  private final SettingsPart part;
  private final Reader reader;

  ChangeSettings(Syntax syntax, SettingsPart part, Reader reader) {
    super(syntax, "");
    this.part = part;
    this.reader = reader;
  }

  /** Makes a command's body of the words that were typed. */
  interface Reader {
    SettingsText.Body read(List<String> words, Terminal terminal);
  }

  @Override
  int run(Request request, Choice.Made.One database) {
    List<String> words = request.arguments().all(Syntax.OPERANDS);
    return switch (reader.read(words, request.terminal())) {
      case SettingsText.Body.Bad(var problem) -> usageError(problem, request.terminal());
      case SettingsText.Body.Good(var json) ->
          send(new Outcome(name(), database.name(), request), database.path() + part.path(), json);
    };
  }

  /** Gives the command and tells how it was taken. */
  static int send(Outcome outcome, String path, JsonText json) {
    Request request = outcome.request();
    if (request.arguments().has(Change.DRY_RUN.name())) {
      json.flag("dryRun", true);
    }
    String body = json.text("by", request.terminal().person()).end();
    return new CommandCall(outcome, path, body)
        .give(revision ->
            outcome.end(
                Outcome.End.DONE,
                "stored at revision %s; regent settings diff lists changes that need a restart"
                    .formatted(revision)));
  }
}
