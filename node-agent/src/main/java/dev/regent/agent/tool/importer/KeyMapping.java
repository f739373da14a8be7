package dev.regent.agent.tool.importer;

/**
 * One line of the report of {@code regent import}, which says what became of one key of Patroni's
 * configuration. It never holds a value that may be secret.
 */
public record KeyMapping(String path, Kind kind, String text) {
  /** The outcome. */
  public enum Kind {
    /** The value is in Regent's configuration. */
    IMPORTED,
    /** The operator has to act or check, as the text says. */
    MANUAL,
    /**
     * The key is not needed, because Regent does the same by itself or keeps the server's existing
     * configuration.
     */
    UNNEEDED,
    /** Patroni ignores the key, so it is not imported. */
    IGNORED,
    /** Regent has no equivalent. */
    UNSUPPORTED,
    /** This release does not know the key. */
    UNKNOWN
  }
}
