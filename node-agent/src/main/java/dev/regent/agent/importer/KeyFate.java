package dev.regent.agent.importer;

/** What became of one key. */
public record KeyFate(String path, Kind kind, String text) {
  /** How much of a key's meaning is left. */
  public enum Kind {
    /** It stands in Regent's configuration. */
    TAKEN,
    /** Regent has it, and the text says the step that is left to a person. */
    MANUAL,
    /** Regent does so by itself, or keeps it where it is. */
    NEEDLESS,
    /** Regent has nothing like it: see to it yourself. */
    LOST,
    /** No key of Patroni's that this release knows. */
    UNKNOWN
  }
}
