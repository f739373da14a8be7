package dev.regent.agent.cli.command.settings;

import dev.regent.agent.cli.client.JsonObject;

/** What the ledger has of PostgreSQL's settings, each as text to read and to edit. */
enum SettingsPart {
  PARAMETERS("settings", "postgresql.conf") {
    @Override
    String text(JsonObject settings) {
      return SettingsText.file(SettingsText.parameters(settings));
    }
  },
  ACCESS_RULES("access-rules", "pg_hba.conf") {
    @Override
    String text(JsonObject settings) {
      return settings.text("accessRules").map(rules -> rules + System.lineSeparator()).orElse("");
    }
  };

  private final String path;
  private final String fileName;

  SettingsPart(String path, String fileName) {
    this.path = path;
    this.fileName = fileName;
  }

  /** Returns the name of the PostgreSQL file that has the same syntax. */
  String fileName() {
    return fileName;
  }

  /** Below a database's. */
  String path() {
    return "/" + path;
  }

  /** Empty when there is nothing set. */
  abstract String text(JsonObject settings);
}
