package dev.regent.agent.tool.importer;

/**
 * One line of the import report: what became of a key. It never holds a value that may be secret.
 */
public record KeyMapping(String path, Kind kind, String text) {
  /** The outcome. */
  public enum Kind {
    /** The value is in Regent's configuration. */
    IMPORTED,
    /** The operator has to act or check, as the text says. */
    MANUAL,
    /** Regent does this without being told, or leaves it in place. */
    UNNEEDED,
    /** Patroni ignores the key, so it is not imported. */
    IGNORED,
    /** Regent has no equivalent. */
    UNSUPPORTED,
    /** This release does not know the key. */
    UNKNOWN
  }
}
