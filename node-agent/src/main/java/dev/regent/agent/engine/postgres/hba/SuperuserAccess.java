package dev.regent.agent.engine.postgres.hba;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Determines whether {@code postgres} can still log in through the Unix socket under new rules. */
public final class SuperuserAccess {
  /** The Unix socket rule of a new cluster. It is assumed when the actual rules are unknown. */
  public static final String INITIAL_RULES = "local all all peer";

  private static final String ROLE = "postgres";
  private static final String REJECT = "reject";
  private static final Set<String> WITHOUT_PASSWORD = Set.of("peer", "ident", "trust");

  /**
   * The words in a rule's database field that match a login of the role {@code postgres}: first
   * those for the database {@code postgres}, then those for any other database.
   */
  private static final List<Set<String>> DATABASES =
      List.of(Set.of("all", ROLE, "sameuser", "samerole"), Set.of("all"));

  private SuperuserAccess() {}

  /**
   * Returns whether a login that the old rules allowed is refused by the new rules, or needs
   * different credentials. A change to peer, ident or trust does not count, because these methods
   * need no password.
   */
  public static boolean isRemoved(String before, String after) {
    return DATABASES.stream()
        .anyMatch(database -> {
          String old = method(before, database);
          String next = method(after, database);
          return !old.equals(REJECT) && !next.equals(old) && !WITHOUT_PASSWORD.contains(next);
        });
  }

  /** Returns the method and options of the first rule that matches, as PostgreSQL would. */
  private static String method(String rules, Set<String> database) {
    return rules
        .replace("\\\n", "")
        .lines()
        .map(SuperuserAccess::fields)
        .filter(rule -> rule.size() >= 4 && rule.getFirst().equals(List.of("local")))
        .filter(rule -> matches(rule.get(1), database) && matches(rule.get(2), Set.of("all", ROLE)))
        .map(rule -> rule.stream().skip(3).flatMap(List::stream).collect(Collectors.joining(" ")))
        .findFirst()
        .orElse(REJECT);
  }

  /**
   * Returns whether a field of a rule lists one of these names. Quotes are ignored only around
   * {@code postgres}, because a keyword in double quotes is an ordinary name.
   */
  private static boolean matches(List<String> field, Set<String> names) {
    return field.stream()
        .anyMatch(word -> names.contains(word.equals('"' + ROLE + '"') ? ROLE : word));
  }

  private static List<List<String>> fields(String line) {
    return HbaTokens.fields(line).stream()
        .map(field -> field.stream().map(HbaTokens.Word::raw).toList())
        .toList();
  }
}
