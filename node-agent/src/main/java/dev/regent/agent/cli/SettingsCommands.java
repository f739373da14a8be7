package dev.regent.agent.cli;

import dev.regent.config.postgres.FileSyntaxException;
import dev.regent.config.postgres.HbaText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** {@code regent settings} and {@code regent hba}: PostgreSQL's settings for all data nodes. */
final class SettingsCommands {
  private static final String HBA_SET =
      "Writes the access rules for all data nodes, as in pg_hba.conf. Each PostgreSQL judges\n"
          + "them before anything changes; Regent's own roles can always log in.";

  private SettingsCommands() {}

  static SubCommand parameters() {
    return new CommandGroup(
        "settings",
        "PostgreSQL's settings on all data nodes",
        List.of(
            new ShowSettings(
                "settings show",
                "Shows what is set on all data nodes; a node's own file may override it there.",
                SettingsPart.PARAMETERS),
            new ChangeSettings(
                syntax(
                    "settings set",
                    "Sets them on all data nodes. Each PostgreSQL judges them before anything"
                        + " changes.",
                    "NAME=VALUE..."),
                SettingsPart.PARAMETERS,
                (words, _) -> SettingsText.assignments(words)),
            new ChangeSettings(
                syntax(
                    "settings reset",
                    "Takes them back: each node's own configuration counts again.",
                    "NAME..."),
                SettingsPart.PARAMETERS,
                (words, _) -> SettingsText.reset(words)),
            new EditSettings("settings edit", SettingsPart.PARAMETERS),
            new SettingsDifferences()));
  }

  static SubCommand accessRules() {
    return new CommandGroup(
        "hba",
        "who may log in, on all data nodes",
        List.of(
            new ShowSettings(
                "hba show",
                "Shows the access rules that count on all data nodes, if there are some.",
                SettingsPart.ACCESS_RULES),
            new ChangeSettings(
                syntax("hba set", HBA_SET, "FILE"),
                SettingsPart.ACCESS_RULES,
                SettingsCommands::file),
            new ChangeSettings(
                syntax(
                    "hba reset", "Takes them back: each node's own pg_hba.conf counts again.", ""),
                SettingsPart.ACCESS_RULES,
                (_, _) -> new SettingsText.Body.Good(new JsonText().none("rules"))),
            new EditSettings("hba edit", SettingsPart.ACCESS_RULES)));
  }

  private static Syntax syntax(String name, String description, String operands) {
    return new Syntax(name, description, Shared.with(Change.DRY_RUN), operands);
  }

  private static SettingsText.Body file(List<String> words, Terminal terminal) {
    if (words.size() != 1) {
      return new SettingsText.Body.Bad("one file is wanted, got: " + String.join(" ", words));
    }
    Path file = terminal.directory().resolve(words.getFirst());
    try {
      return new SettingsText.Body.Good(
          new JsonText().text("rules", HbaText.decode(InputFile.bytes(file))));
    } catch (IOException unreadable) {
      return new SettingsText.Body.Bad(Failure.describe(unreadable));
    } catch (FileSyntaxException invalid) {
      return new SettingsText.Body.Bad(file + ", " + invalid.getMessage());
    }
  }
}
