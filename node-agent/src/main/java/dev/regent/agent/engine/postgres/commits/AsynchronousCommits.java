package dev.regent.agent.engine.postgres.commits;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.server.PeriodicChecks;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.sql.Quote;
import dev.regent.config.settings.parameters.SettingValues;
import dev.regent.protocol.report.WarningCode;
import dev.regent.protocol.text.Limit;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.regex.Pattern;

/**
 * Names each role, database and server setting whose {@code synchronous_commit} does not wait for
 * the standby's disk, with the statement that corrects it. The catalogs are the same on all nodes,
 * so a standby reports only its own server setting.
 */
public record AsynchronousCommits(ServerContext server) implements PeriodicChecks.Check {
  /** The setting that lists the findings which the operator has marked as intended. */
  private static final String INTENDED = "regent.asynchronous_commits";

  private static final int MOST_FINDINGS = 10_000;
  private static final Pattern LIST_ITEM = Pattern.compile("(?:\"[^\"]*\"|[^\\s,\"]++)++");

  private static final String OF_ROLES_AND_DATABASES =
      "SELECT quote_ident(rolname), quote_ident(datname), split_part(line, '=', 2)"
          + " FROM pg_db_role_setting CROSS JOIN unnest(setconfig) AS line"
          + " LEFT JOIN pg_database d ON d.oid = setdatabase"
          + " LEFT JOIN pg_roles r ON r.oid = setrole"
          + " WHERE line ILIKE 'synchronous\\_commit=%' ORDER BY 2, 1 LIMIT ?";

  /**
   * Selects the settings from the configuration files, and not from the session, because the
   * agent's own session overrides {@code synchronous_commit}.
   */
  private static final String IN_FILES =
      "SELECT DISTINCT ON (1) lower(name), setting, sourcefile, sourceline FROM pg_file_settings"
          + " WHERE lower(name) IN ('synchronous_commit', ?) ORDER BY 1, seqno DESC";

  /**
   * One place that weakens {@code synchronous_commit}.
   *
   * @param name identifies the place in {@link #INTENDED}
   */
  record Finding(String name, String value, String correction) {}

  /** Returns whether a commit with this value can return before a standby has flushed it. */
  public static boolean isWeak(String value) {
    return !SettingValues.same(value, "on") && !SettingValues.same(value, "remote_apply");
  }

  @Override
  public void run(SqlSession session) throws JobFailed {
    List<Finding> found = new ArrayList<>();
    Set<String> intended = new HashSet<>();
    for (List<String> line : session.rows(IN_FILES, INTENDED)) {
      if (line.get(0).equals(INTENDED)) {
        LIST_ITEM.matcher(line.get(1)).results().forEach(item -> intended.add(item.group()));
      } else {
        found.add(new Finding("server", line.get(1), correction(line.get(2), line.get(3))));
      }
    }
    if (!session.isTrue("SELECT pg_is_in_recovery()")) {

      session
          .rows(OF_ROLES_AND_DATABASES, MOST_FINDINGS)
          .forEach(row -> found.add(of(row.get(0), row.get(1), row.get(2))));
    }
    found.removeIf(one -> !isWeak(one.value()) || intended.contains(one.name()));
    server
        .warnings()
        .set(
            WarningCode.ASYNCHRONOUS_COMMITS,
            found.isEmpty() ? Optional.empty() : Optional.of(message(found)));
  }

  private String correction(String file, String line) {
    if (file.endsWith("/postgresql.auto.conf")) {
      return "ALTER SYSTEM RESET synchronous_commit, then regent reload";
    }
    return file.equals(server.layout().config().toString())
        ? "remove it from node.conf, then restart Regent"
        : "remove line %s of %s, then regent reload".formatted(line, file);
  }

  private static Finding of(String role, String database, String value) {
    String reset = "ALTER %s RESET synchronous_commit";
    if (database.isEmpty()) {
      String name = role.isEmpty() ? "ALL" : role;
      return new Finding("role:" + name, value, reset.formatted("ROLE " + name));
    }
    return role.isEmpty()
        ? new Finding("database:" + database, value, reset.formatted("DATABASE " + database))
        : new Finding(
            "role:%s.%s".formatted(database, role),
            value,
            reset.formatted("ROLE %s IN DATABASE %s".formatted(role, database)));
  }

  /**
   * Builds the warning. If it is too long, the corrections of the last findings are left out first,
   * and then their names.
   */
  static String message(List<Finding> found) {
    int named = most(found.size(), count -> message(found, 1, count));
    return message(found, most(named, count -> message(found, count, named)), named);
  }

  /** Finds the highest count from 1 to the limit whose message fits, by bisection. */
  private static int most(int limit, IntFunction<String> message) {
    int count = 1;
    for (int step = Integer.highestOneBit(limit); step > 0; step /= 2) {
      if (count + step <= limit
          && message.apply(count + step).getBytes(StandardCharsets.UTF_8).length
              <= Limit.MESSAGE_BYTES) {
        count += step;
      }
    }
    return count;
  }

  private static String message(List<Finding> found, int corrected, int named) {
    List<String> items = new ArrayList<>();
    for (Finding one : found.subList(0, corrected)) {
      items.add("%s has %s (%s)".formatted(one.name(), one.value(), one.correction()));
    }
    found.subList(corrected, named).forEach(one -> items.add(one.name()));
    if (named < found.size()) {
      items.add("and %d more".formatted(found.size() - named));
    }
    return ("synchronous replication protects only commits with synchronous_commit = on, so a"
            + " failover can lose the latest commits of these: %s. If that is intended, list their"
            + " names with regent settings set %s=NAME,NAME")
        .formatted(Quote.forMessage(String.join("; ", items)), INTENDED);
  }
}
