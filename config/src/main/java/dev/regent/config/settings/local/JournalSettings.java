package dev.regent.config.settings.local;

/** Where this node keeps its journal. A voter that loses its journal becomes a learner (L6). */
public sealed interface JournalSettings {
  /** The default: one file on this node, which is synced for every event. */
  record Sqlite(String file) implements JournalSettings {}

  /**
   * A PostgreSQL server that Regent does not manage.
   *
   * @param passwordFile a file that contains only the password, so that no setting has to
   */
  record Postgresql(String jdbcUrl, String user, String passwordFile) implements JournalSettings {}
}
