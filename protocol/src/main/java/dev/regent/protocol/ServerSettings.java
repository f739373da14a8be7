package dev.regent.protocol;

import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.regex.Pattern;

/**
 * PostgreSQL's settings for all data nodes of a database (M14, M16); a node's own file may override
 * them there.
 *
 * @param since the entry that changed them last
 * @param parameters by name, as they are written in postgresql.conf but without quotes
 * @param accessRules lines as in pg_hba.conf; without them each node's own file counts
 * @param signature of a data node, in a cell with an authority
 */
public record ServerSettings(
    Revision since,
    SortedMap<String, String> parameters,
    Optional<String> accessRules,
    Optional<Signature> signature) {
  /**
   * A data node's word that an administrator wanted exactly these.
   *
   * @param number rises with each order; 0 for one that is only tried
   */
  public record Signature(long number, String value) {}

  /** Without a signature. */
  public ServerSettings(
      Revision since, SortedMap<String, String> parameters, Optional<String> accessRules) {
    this(since, parameters, accessRules, Optional.empty());
  }

  /** The same as of another entry. */
  public ServerSettings at(Revision revision) {
    return new ServerSettings(revision, parameters, accessRules, signature);
  }

  /** Without values and rules, which may hold passwords. */
  @Override
  public String toString() {
    return "ServerSettings[%s, %s]".formatted(since, parameters.keySet());
  }

  /** Nothing is set. */
  public static final ServerSettings NONE =
      new ServerSettings(Revision.NONE, Collections.emptySortedMap(), Optional.empty());

  /**
   * Both together, in characters: every entry and message of the ledger carries them, and several
   * messages have to fit into one frame.
   */
  public static final int MOST_CHARACTERS = 8 * 1024;

  private static final Pattern SECRET = Pattern.compile("command|conninfo|[.]");

  /** A value for who is no administrator: commands and extensions' settings may hold passwords. */
  public static String shown(String name, String value) {
    return SECRET.matcher(name).find() ? "***" : value;
  }

  /** What they take of the limit. */
  public int characters() {
    return accessRules.map(String::length).orElse(0)
        + parameters.entrySet().stream()
            .mapToInt(entry -> entry.getKey().length() + entry.getValue().length())
            .sum();
  }
}
