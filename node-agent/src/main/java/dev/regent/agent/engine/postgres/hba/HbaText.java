package dev.regent.agent.engine.postgres.hba;

import dev.regent.agent.engine.postgres.layout.RolePasswords;
import dev.regent.agent.engine.postgres.sql.MaintenanceDatabase;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The text of the server's pg_hba.conf. It begins with the rules for Regent's own roles, from
 * loopback and all data nodes. On a server that is closed to clients, the remaining rules reject
 * everything else. On an open server, the operator's rules follow.
 */
public final class HbaText {
  /**
   * A rule that keeps the operator's rules from admitting the poolers' roles, which remain after
   * the pooler is turned off. The rule is also valid where those roles do not exist.
   */
  public static final String NO_POOLERS =
      "host all %s,+%s all reject\n"
          .formatted(RolePasswords.POOLER_ROLE, RolePasswords.POOLER_GROUP);

  /** The databases in which poolers look up password verifiers. */
  private static final String LOOKUPS =
      MaintenanceDatabase.USUAL + "," + MaintenanceDatabase.SUBSTITUTE;

  static final String APPLICATION_MACHINES =
      "hostssl %s +%s all scram-sha-256\n".formatted(LOOKUPS, RolePasswords.POOLER_GROUP);

  private static final String OPEN = "# regent: open\n";
  private static final String CLOSED = "# regent: closed\n";

  /**
   * Rejects all clients. The commit library recognizes these rules by their comment, and reports
   * their refusals as "cannot connect now" (E3).
   */
  private static final String REJECT_ALL =
      Stream.of(
              "local all all",
              "local replication all",
              "host all all all",
              "host replication all all")
          .map(connections -> connections + " reject " + CLOSED)
          .collect(Collectors.joining());

  private HbaText() {}

  static String closed(Set<String> peers) {
    return CLOSED + own(peers) + REJECT_ALL;
  }

  static String open(Set<String> peers, HbaRules users) {
    return OPEN + own(peers) + NO_POOLERS + users.text();
  }

  /**
   * Returns the text of {@link #open} plus rules for the managed poolers, which have already
   * checked the client's address and authenticate with a certificate. The rule for pooled clients
   * comes after all of the operator's rules except trailing {@code reject} rules. It therefore
   * matches only connections that would otherwise be refused, and it refuses those too unless they
   * have a certificate from the cluster's authority. A direct connection is thus admitted or
   * refused exactly as it would be without that rule.
   */
  static String openToPoolers(Set<String> peers, HbaRules users) {
    StringBuilder lookups = new StringBuilder();
    StringBuilder pooled = new StringBuilder();
    Set<String> addresses = new TreeSet<>(peers);
    addresses.add("127.0.0.1");
    for (String address : addresses) {
      lookups.append(
          "hostssl %s %s %s cert\n".formatted(LOOKUPS, RolePasswords.POOLER_ROLE, range(address)));
      pooled.append(
          "hostssl all all %s scram-sha-256 clientcert=verify-ca\n".formatted(range(address)));
    }
    lookups.append(APPLICATION_MACHINES).append(NO_POOLERS);
    List<HbaRules.Rule> rules = users.rules();
    int end = rules.size();
    while (end > 0 && HbaTokens.of(rules.get(end - 1).text()).getLast().raw().equals("reject")) {
      end--;
    }
    return OPEN
        + own(peers)
        + lookups
        + new HbaRules(rules.subList(0, end)).text()
        + pooled
        + new HbaRules(rules.subList(end, rules.size())).text();
  }

  /**
   * Appends the operator's rules to {@link #closed}, where the server validates them but never
   * reaches them.
   */
  static String closedToCheck(Set<String> peers, HbaRules users) {
    return closed(peers) + users.text();
  }

  /** Adds a rule that admits an operating system user over the Unix socket. */
  static String admitting(String osUser, String text) {
    return prepend(
        "local %s \"%s\" peer\n".formatted(String.join(",", MaintenanceDatabase.ALL), osUser),
        text);
  }

  /** Puts rules before all others, after the comment in the first line. */
  static String prepend(String rules, String text) {
    int start = text.indexOf('\n') + 1;
    return text.substring(0, start) + rules + text.substring(start);
  }

  /** Returns the rules that reject every connection from these addresses (K6). */
  static String rejecting(Set<String> addresses) {
    return addresses.stream()
        .map(address -> "host all,replication all %s reject\n".formatted(range(address)))
        .collect(Collectors.joining());
  }

  static boolean isOpen(String text) {
    return text.startsWith(OPEN);
  }

  /**
   * Returns the rules for Regent's own roles.
   *
   * @param peers the data nodes' IP addresses. Host names would cost a reverse and a forward lookup
   *     at each login.
   */
  public static String own(Set<String> peers) {
    Set<String> addresses = new TreeSet<>(List.of("127.0.0.1", "::1"));
    addresses.addAll(peers);
    List<String> lines = new ArrayList<>();
    for (String address : addresses) {
      String range = range(address);
      lines.add(line("all", RolePasswords.SUPERUSER_ROLE, range));
      lines.add(line("replication,postgres", RolePasswords.REPLICATION_ROLE, range));
      lines.add(line("all", RolePasswords.REWIND_ROLE, range));
    }
    return String.join("", lines);
  }

  /**
   * Returns the rules that let standbys keep streaming when Regent no longer manages the server.
   */
  public static String replication(Set<String> peers) {
    return own(peers)
        .lines()
        .filter(line -> line.contains(" " + RolePasswords.REPLICATION_ROLE + " "))
        .map(line -> line + "\n")
        .collect(Collectors.joining());
  }

  private static String range(String address) {
    return address + (address.contains(":") ? "/128" : "/32");
  }

  private static String line(String database, String role, String range) {
    return "host %s %s %s scram-sha-256\n".formatted(database, role, range);
  }
}
