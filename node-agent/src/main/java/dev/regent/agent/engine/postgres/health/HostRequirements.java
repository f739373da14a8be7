package dev.regent.agent.engine.postgres.health;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.server.Sessions;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.sql.Quote;
import dev.regent.agent.engine.sql.Sql;
import dev.regent.protocol.Endpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks a server whether its machine lacks something that the databases need. Replication does not
 * copy these things: extension libraries, locales, and the collation versions that indexes were
 * built with.
 */
public record HostRequirements(Sessions sessions, Endpoint endpoint) {
  private static final Logger LOG = LoggerFactory.getLogger(HostRequirements.class);
  private static final int MOST_NAMED = 10;

  private static final String DATABASES =
      "SELECT datname FROM pg_database WHERE datallowconn AND datconnlimit <> -2 ORDER BY datname";

  /**
   * Selects the libraries that functions refer to but that are missing on this machine. Like
   * PostgreSQL's loader, it tries each name as it is and with the suffix .so. Only names that begin
   * with $libdir/ or / are checked.
   */
  private static final String LIBRARIES =
      "SELECT probin FROM (SELECT DISTINCT probin, replace(probin, '$libdir', setting) AS file"
          + " FROM pg_proc, pg_config WHERE name = 'PKGLIBDIR'"
          + " AND (probin LIKE '$libdir/%' OR probin LIKE '/%')) AS used"
          + " WHERE (pg_stat_file(file, true)).size IS NULL"
          + " AND (pg_stat_file(file || '.so', true)).size IS NULL ORDER BY probin";

  private static final String COLLATIONS =
      "SELECT DISTINCT quote_ident(nspname) || '.' || quote_ident(collname), used.oid, collversion"
          + " FROM pg_attribute JOIN pg_collation AS used ON used.oid = attcollation"
          + " JOIN pg_namespace AS place ON place.oid = collnamespace"
          + " WHERE collname NOT IN ('default', 'C', 'POSIX') AND attrelid >= 16384 ORDER BY 1";

  private static final String DEFAULT_VERSION =
      "SELECT pg_database_collation_actual_version(oid), datcollversion FROM pg_database"
          + " WHERE datname = current_database()";

  /**
   * Selects the version of the default collation before PostgreSQL 15, which records none for a
   * database. Any collation of the C library can supply it, because they all have the same version.
   */
  private static final String DEFAULT_VERSION_BEFORE_15 =
      "SELECT (SELECT pg_collation_actual_version(oid) FROM pg_collation WHERE collprovider = 'c'"
          + " AND collversion IS NOT NULL AND datcollate !~ '^(C|POSIX|C[.].*)$' LIMIT 1), ''"
          + " FROM pg_database WHERE datname = current_database()";

  /** What kind of thing a machine lacks. */
  enum Kind {
    /** A library or a locale. */
    MISSING,
    /** The version of a collation differs from the one that the database recorded. */
    OTHER_VERSION,
    /**
     * The database recorded no collation version, so only a comparison with the primary can reveal
     * a mismatch.
     */
    UNRECORDED_VERSION
  }

  /**
   * Something that a machine lacks for one database. Two machines that lack the same thing yield
   * equal findings.
   *
   * @param version the machine's version of the collation; empty if something is missing
   */
  public record Finding(String database, Kind kind, String text, String version) {
    public boolean isMissing() {
      return kind == Kind.MISSING;
    }
  }

  /** Returns the findings in all databases that can be read. */
  public List<Finding> findings() throws JobFailed {
    return findings(
        failed -> LOG.info("Libraries and locales were not checked: {}", failed.getMessage()));
  }

  /**
   * Returns the findings, and passes to {@code unchecked} the failure of each database that could
   * not be read.
   */
  List<Finding> findings(Consumer<JobFailed> unchecked) throws JobFailed {
    List<List<String>> databases;
    try (SqlSession session = sessions.on(endpoint)) {
      databases = session.rows(DATABASES);
    }
    List<Finding> found = new ArrayList<>();
    for (List<String> row : databases) {
      try {
        found.addAll(in(row.getFirst()));
      } catch (JobFailed failed) {
        String reason = "database %s: %s".formatted(row.getFirst(), SqlSession.briefly(failed));
        unchecked.accept(JobFailed.retry(failed.code(), Quote.forMessage(reason)));
      }
    }
    return found;
  }

  /** Returns the findings of another machine, except those that this machine has too. */
  public List<Finding> unshared(List<Finding> theirs) throws JobFailed {
    List<Finding> left = new ArrayList<>(theirs);
    for (String database : theirs.stream().map(Finding::database).distinct().toList()) {
      left.removeAll(in(database));
    }
    return left;
  }

  /** Lists findings for a message. */
  public static String describe(List<Finding> found) {
    List<String> named = found.stream().limit(MOST_NAMED).map(Finding::text).toList();
    int more = found.size() - named.size();
    return Quote.forMessage(String.join("; ", named)) + (more > 0 ? "; " + more + " more" : "");
  }

  private List<Finding> in(String database) throws JobFailed {
    try (SqlSession session = sessions.in(endpoint, database)) {
      List<Finding> found = new ArrayList<>();
      for (List<String> row : session.rows(LIBRARIES)) {
        found.add(missing(database, "library " + row.getFirst()));
      }
      found.addAll(ofCollations(session, database));
      return List.copyOf(found);
    } catch (JobFailed.Sql refused) {
      if (!refused.state().equals(JobFailed.Sql.INTERNAL_ERROR)) {
        throw refused;
      }
      return List.of(new Finding(database, Kind.MISSING, "the locale of database " + database, ""));
    }
  }

  private static List<Finding> ofCollations(SqlSession session, String database) throws JobFailed {
    List<String> own =
        session.isTrue("SELECT current_setting('server_version_num')::int >= 150000")
            ? session.row(DEFAULT_VERSION)
            : session.row(DEFAULT_VERSION_BEFORE_15);
    List<Finding> found = new ArrayList<>(version(database, "\"default\"", own.get(0), own.get(1)));
    for (List<String> row : session.rows(COLLATIONS)) {
      if (works(session, row.get(1))) {
        String actual = session.value("SELECT pg_collation_actual_version(?)", row.get(1));
        found.addAll(version(database, row.get(0), actual, row.get(2)));
      } else {
        found.add(missing(database, "the locale of collation " + row.get(0)));
      }
    }
    return found;
  }

  private static Finding missing(String database, String what) {
    return new Finding(database, Kind.MISSING, "%s (database %s)".formatted(what, database), "");
  }

  private static List<Finding> version(
      String database, String collation, String actual, String recorded) {
    if (actual.equals(recorded)) {
      return List.of();
    }
    return List.of(
        new Finding(
            database,
            recorded.isEmpty() ? Kind.UNRECORDED_VERSION : Kind.OTHER_VERSION,
            "%s of collation %s (database %s), without which indexes can miss rows; it has %s"
                .formatted(
                    recorded.isEmpty() ? "the primary's version" : "version " + recorded,
                    collation,
                    database,
                    actual.isEmpty() ? "an unknown version" : actual),
            actual));
  }

  private static boolean works(SqlSession session, String oid) throws JobFailed {
    // The server looks the collation's name up itself, because that name need not be valid UTF-8.
    Sql compare =
        Sql.of(
            "BEGIN EXECUTE ? || (SELECT format('%s.%I', collnamespace::regnamespace, collname)"
                + " FROM pg_collation WHERE oid = ?); END",
            "SELECT 'a' < 'b' COLLATE ", oid);
    try {
      session.run("DO ?", compare.text());
      return true;
    } catch (JobFailed.Sql refused) {
      if (session.isBroken()) {
        throw refused;
      }
      return false;
    }
  }
}
