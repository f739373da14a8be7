package dev.regent.agent.postgres;

import dev.regent.agent.sql.Quote;
import dev.regent.agent.sql.Sql;
import dev.regent.protocol.report.NodeReport.Warning;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether a standby's machine has what the databases need beside their files: locales and
 * the libraries of extensions. Replication does not bring them, and a standby without them follows
 * as any other; clients would find out after it was promoted.
 *
 * <p>Works on a thread of its own with sessions of its own: no look waits for it.
 */
final class StandbyNeeds {
  private static final Logger LOG = LoggerFactory.getLogger(StandbyNeeds.class);

  private static final Duration FIRST = Duration.ofSeconds(5);
  private static final Duration PACE = Duration.ofMinutes(2);

  private static final String DATABASES =
      "SELECT datname FROM pg_database WHERE datallowconn AND datconnlimit <> -2 ORDER BY datname";

  /** As the loader finds them: the name as it is, or with the usual ending. */
  private static final String LIBRARIES =
      "SELECT probin FROM (SELECT DISTINCT probin, replace(probin, '$libdir', setting) AS file"
          + " FROM pg_proc, pg_config WHERE name = 'PKGLIBDIR'"
          + " AND (probin LIKE '$libdir/%' OR probin LIKE '/%')) AS used"
          + " WHERE (pg_stat_file(file, true)).size IS NULL"
          + " AND (pg_stat_file(file || '.so', true)).size IS NULL ORDER BY probin";

  private static final String COLLATIONS =
      "SELECT DISTINCT quote_ident(nspname) || '.' || quote_ident(collname), used.oid"
          + " FROM pg_attribute JOIN pg_collation AS used ON used.oid = attcollation"
          + " JOIN pg_namespace AS place ON place.oid = collnamespace"
          + " WHERE collname NOT IN ('default', 'C', 'POSIX') AND attrelid >= 16384";

  private final ServerContext server;
  private final AtomicBoolean busy = new AtomicBoolean();
  private volatile boolean lacking;
  private boolean standby;
  private Optional<Long> due = Optional.empty();
  private Duration pause = FIRST;

  StandbyNeeds(ServerContext server) {
    this.server = server;
  }

  /** Called with each look. A new primary is looked at for as long as it lacks something. */
  void sometimes(boolean isStandby) {
    if (due.isEmpty() || isStandby != standby) {
      standby = isStandby;
      due = Optional.of(server.waits().now());
      pause = FIRST;
    } else if ((standby || lacking)
        && server.waits().passed(due.get(), pause)
        && busy.compareAndSet(false, true)) {
      due = Optional.of(server.waits().now());
      pause = PACE;
      Thread.ofVirtual().name("needs").start(this::round);
    }
  }

  private void round() {
    try {
      List<String> missing = missing();
      lacking = !missing.isEmpty();
      server
          .warnings()
          .set(
              Warning.CANNOT_SERVE,
              missing.isEmpty()
                  ? Optional.empty()
                  : Optional.of(
                      "this machine lacks what the database uses, so clients are refused here once"
                          + " it is the primary; install it: "
                          + Quote.forMessage(String.join("; ", missing))));
    } catch (JobFailed notNow) {
      LOG.info("needs not looked at now reason={}", notNow.getMessage());
    } finally {
      busy.set(false);
    }
  }

  private List<String> missing() throws JobFailed {
    List<String> databases = new ArrayList<>();
    try (SqlSession session = server.sessions().fresh()) {
      session.rows(DATABASES).forEach(row -> databases.add(row.getFirst()));
    }
    List<String> missing = new ArrayList<>();
    for (String database : databases) {
      if (database.indexOf(SqlSession.UNREADABLE) < 0) {
        missing.addAll(missingIn(database));
      } else {
        LOG.info(
            "Database {} is not checked: its name is not valid UTF-8.", Quote.forMessage(database));
      }
    }
    return missing;
  }

  private List<String> missingIn(String database) throws JobFailed {
    List<String> missing = new ArrayList<>();
    try (SqlSession session = server.sessions().in(server.sessions().own(), database)) {
      for (List<String> row : session.rows(LIBRARIES)) {
        missing.add("library %s (database %s)".formatted(row.getFirst(), database));
      }
      for (List<String> row : session.rows(COLLATIONS)) {
        if (!works(session, row.get(1))) {
          missing.add("locale of collation %s (database %s)".formatted(row.getFirst(), database));
        }
      }
    } catch (JobFailed.Sql refused) {
      if (!refused.state().equals(JobFailed.Sql.INTERNAL_ERROR)) {
        throw refused;
      }
      missing.add("locale of database %s (%s)".formatted(database, refused.getMessage()));
    }
    return missing;
  }

  private static boolean works(SqlSession session, String oid) throws JobFailed {
    try {
      // The server supplies the name, which need not be valid UTF-8.
      Sql compare =
          Sql.of("BEGIN EXECUTE ? || ?::oid::regcollation; END", "SELECT 'a' < 'b' COLLATE ", oid);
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
