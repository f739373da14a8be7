package dev.regent.protocol;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** The name of a set of machines that can fail together, such as a rack or a data center (Z1). */
public record Zone(String name) implements Comparable<Zone> {
  /** The word that removes a node's zone, and that is therefore no zone's name. */
  public static final String NONE = "none";

  /** Describes the valid names, for error messages. */
  public static final String ALLOWED =
      "up to 40 letters, digits, dots, hyphens and underscores that begin with a letter or a digit,"
          + " such as eu-west-1a; the word none means no zone";

  private static final Pattern NAME =
      Pattern.compile("(?!(?i:none)$)[A-Za-z0-9][A-Za-z0-9._-]{0,39}");

  public Zone {
    Invariants.requireForm(NAME, name, "zone name");
  }

  /** Returns the zone with this name, or nothing if the name is not valid. */
  public static Optional<Zone> parse(String text) {
    return Optional.of(text).filter(NAME.asMatchPredicate()).map(Zone::new);
  }

  /**
   * Returns whether the names differ only in case, punctuation or leading zeros, as dc-1 and DC01
   * do. If both names meant the same place, Regent would still count two zones. It would then
   * wrongly report that commits stored in both survive the loss of a zone.
   */
  public boolean isOtherSpellingOf(Zone other) {
    return !equals(other) && essence().equals(other.essence());
  }

  /** Returns an error message if this name looks like another spelling of a known zone. */
  public Optional<String> objection(List<Zone> known) {
    return known.stream()
        .filter(this::isOtherSpellingOf)
        .findFirst()
        .map(other ->
            ("zone %s looks like another spelling of zone %s; write %<s, or choose a name that"
                    + " differs in more than case, punctuation and leading zeros")
                .formatted(this, other));
  }

  /**
   * Returns the name without case, punctuation and leading zeros. A separator between two numbers
   * is kept, because 1-11 and 11-1 are different racks.
   */
  private String essence() {
    return name.toLowerCase(Locale.ROOT)
        .replaceAll("(?<![0-9])0+(?=[0-9])", "")
        .replaceAll("(?<=[0-9])[._-]+(?=[0-9])", " ")
        .replaceAll("[._-]", "");
  }

  @Override
  public int compareTo(Zone other) {
    return name.compareTo(other.name);
  }

  @Override
  public String toString() {
    return name;
  }
}
