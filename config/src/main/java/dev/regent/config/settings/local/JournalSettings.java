package dev.regent.config.settings.local;

/**
 * Where this node keeps its journal. A voter that loses its journal becomes a learner: it does not
 * vote until a majority of the others has readmitted it (L6).
 */
public sealed interface JournalSettings {
  /** The default: one file on this node, which is synced for every event. */
  record Sqlite(String file) implements JournalSettings {}

  /**
   * A PostgreSQL server that Regent does not manage.
   *
   * @param passwordFile a file that contains only the password, which keeps the password out of the
   *     configuration
   */
  record Postgresql(String jdbcUrl, String user, String passwordFile) implements JournalSettings {}
}
