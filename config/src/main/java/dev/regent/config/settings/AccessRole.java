package dev.regent.config.settings;

/** What a user of a secured cluster may do. Each role includes those before it. */
public enum AccessRole {
  /**
   * May read the status and the history, but not PostgreSQL's settings, which may hold passwords.
   */
  READER,
  /** May run routine operations that cannot lose an acknowledged write. */
  OPERATOR,
  /** May do everything. */
  ADMIN
}
