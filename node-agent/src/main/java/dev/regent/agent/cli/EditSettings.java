package dev.regent.agent.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.regent.agent.process.Failure;
import dev.regent.config.postgres.FileSyntaxException;
import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;

/** Opens settings or rules in the user's editor. If they are refused, the edited file is kept. */
final class EditSettings extends Asking {
  private final SettingsPart part;

  EditSettings(Syntax syntax, SettingsPart part) {
    super(syntax, "");
    this.part = part;
  }

  @Override
  int run(Request request, Choice.Made.One database) {
    Optional<Json> before =
        request.nodes().read(database.path() + part.path()).map(Nodes.Read::json);
    if (before.isEmpty()) {
      return noAnswer(request.nodes().failures(), request.terminal());
    }
    try {
      Draft draft = Draft.create(part.fileName(), part.text(before.get()));
      int code = edit(request, database, before.get(), draft);
      if (code == ExitCodes.OK) {
        draft.delete();
      } else {
        request.terminal().err().println("Your edits are saved in " + draft.file());
      }
      return code;
    } catch (IOException failed) {
      return failed(request, Failure.describe(failed));
    }
  }

  private int edit(Request request, Choice.Made.One database, Json before, Draft draft) {
    try {
      byte[] after = draft.edit(request.terminal());
      if (Arrays.equals(after, part.text(before).getBytes(UTF_8))) {
        return unchanged(request);
      }
      return switch (part.body(before, after)) {
        case SettingsText.Body.Bad(var problem) -> failed(request, problem);
        case SettingsText.Body.Good(var json) ->
            ChangeSettings.send(
                new Outcome(name(), database.name(), request), database.path() + part.path(), json);
      };
    } catch (IOException | FileSyntaxException failed) {
      return failed(request, Failure.describe(failed));
    }
  }

  private static int unchanged(Request request) {
    request.terminal().out().println("Nothing was changed.");
    return ExitCodes.OK;
  }

  private int failed(Request request, String why) {
    request.terminal().err().println("regent %s: %s".formatted(name(), why));
    return ExitCodes.FAILED;
  }
}
