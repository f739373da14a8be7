package dev.regent.protocol;

/**
 * Identifies a ledger. Voters with another ID belong to another formation, which is a separately
 * founded ledger (L6). The ID is a hash of the founding voters and their settings, followed by one
 * suffix for each recovery from the loss of a majority (L9).
 */
public record FormationId(String hash) {
  /** Returns the ID of a formation that replaces this one. */
  public FormationId successor(int random) {
    return new FormationId("%s.%08x".formatted(hash, random));
  }

  /** Returns whether this formation replaced {@code other}, directly or through others. */
  public boolean supersedes(FormationId other) {
    return hash.startsWith(other.hash + ".");
  }

  @Override
  public String toString() {
    return hash;
  }
}
