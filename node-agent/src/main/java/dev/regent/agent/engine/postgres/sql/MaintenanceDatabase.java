package dev.regent.agent.engine.postgres.sql;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.sql.Sql;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The databases in which Regent does its own work, in the order of preference.
 *
 * <p>That is normally {@code postgres}, but an operator may drop or rename it, or disallow
 * connections to it. The primary then creates a substitute. Regent uses {@code template1} only
 * until the substitute exists, because a session there blocks CREATE DATABASE. It never keeps a
 * session open in a user's database, where the session would block DROP DATABASE.
 */
public final class MaintenanceDatabase {
  public static final String USUAL = "postgres";
  public static final String SUBSTITUTE = "regent_maintenance";
  public static final String LAST_RESORT = "template1";
  public static final List<String> ALL = List.of(USUAL, SUBSTITUTE, LAST_RESORT);

  /**
   * Selects the first database of {@link #ALL} that accepts connections, or null. A connection
   * limit of -2, which an interrupted DROP DATABASE leaves, disqualifies a database. So does the
   * limit 0, because the poolers must connect to this database to look up passwords.
   */
  public static final Sql PREFERRED =
      Sql.of(
          "SELECT (SELECT datname FROM pg_catalog.pg_database WHERE datname = ANY (?)"
              + " AND datallowconn AND datconnlimit NOT IN (-2, 0)"
              + " ORDER BY array_position(?::name[], datname) LIMIT 1)",
          Sql.array(ALL),
          Sql.array(ALL));

  /**
   * The SQLSTATEs which mean that the database does not exist, does not allow connections, or is
   * invalid.
   */
  private static final Set<String> UNUSABLE = Set.of("3D000", "55000");

  private MaintenanceDatabase() {}

  /** Opens a session in a database. */
  public interface Login {
    SqlSession to(String database) throws JobFailed;
  }

  public static Optional<String> preferred(SqlSession session) throws JobFailed {
    return Optional.of(session.preparedRow(PREFERRED).getFirst()).filter(name -> !name.isEmpty());
  }

  /**
   * Logs in to {@code first} or, if that database is unusable, to the first usable one of the
   * others.
   */
  public static SqlSession open(String first, Login login) throws JobFailed {
    try {
      return login.to(first);
    } catch (JobFailed.Sql refused) {
      requireUnusable(refused);
      for (String other : ALL.stream().filter(name -> !name.equals(first)).toList()) {
        try {
          return login.to(other);
        } catch (JobFailed.Sql refusedToo) {
          requireUnusable(refusedToo);
        }
      }
      throw refused;
    }
  }

  private static void requireUnusable(JobFailed.Sql refused) throws JobFailed {
    if (!UNUSABLE.contains(refused.state())) {
      throw refused;
    }
  }
}
