package dev.regent.agent.cli;

import java.util.Map;

/** {@code regent settings edit}. */
final class EditSettings extends EditCommand {
  EditSettings(Syntax syntax) {
    super(syntax, SettingsPart.PARAMETERS);
  }

  @Override
  Edit prepare(Request request, Choice.Made.One database, Json settings) {
    Map<String, String> before = SettingsText.parameters(settings);
    String path = database.path() + SettingsPart.PARAMETERS.path();
    return new Edit(
        SettingsText.file(before),
        saved ->
            switch (SettingsText.changed(before, saved)) {
              case SettingsText.Body.Bad(var problem) -> failed(problem, request.terminal());
              case SettingsText.Body.Good(var json) ->
                  ChangeSettings.send(new Outcome(name(), database.name(), request), path, json);
            });
  }
}
