package dev.regent.agent.engine.postgres.upgrade;

import com.google.errorprone.annotations.CompileTimeConstant;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.MaintenanceDatabase;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.sql.Sql;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Runs statements on this node's server, in one database or in every database that accepts
 * connections.
 */
public record Databases(ServerContext server) {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  /** Runs a statement, and returns the server's error, if any. Throws if the connection is lost. */
  static Optional<String> refusal(SqlSession session, Sql statement) throws JobFailed {
    try {
      session.run(statement);
      return Optional.empty();
    } catch (JobFailed.Sql refused) {
      if (session.isBroken()) {
        throw refused;
      }
      return Optional.of(SqlSession.briefly(refused));
    }
  }

  public List<String> names() throws JobFailed {
    return column(
        "SELECT datname FROM pg_database WHERE datallowconn AND datconnlimit <> -2 ORDER BY 1");
  }

  /**
   * Opens a session for queries of the shared catalogs. It connects to the database in which Regent
   * does its own work, normally {@code postgres} ({@link MaintenanceDatabase}).
   */
  public SqlSession open() throws JobFailed {
    return MaintenanceDatabase.open(server.sessions().maintenanceDatabase(), this::open);
  }

  /** Opens a session whose timeouts are long enough for large catalogs. */
  public SqlSession open(String database) throws JobFailed {
    return open(database, Sql.of(""));
  }

  private SqlSession open(String database, Sql setup) throws JobFailed {
    SqlSession session = server.sessions().in(server.sessions().own(), database);
    try {
      session.run("SET statement_timeout = ?; ?", LIMIT.toMillis(), setup);
      return session.answerWithin(LIMIT.plus(SqlSession.ANSWER));
    } catch (JobFailed failed) {
      session.close();
      throw failed;
    }
  }

  /**
   * Opens a session whose DDL fires no ordinary event trigger. On the copy of an online upgrade, a
   * user's trigger would write rows that the live server does not have.
   */
  public SqlSession openWithoutTriggers(String database) throws JobFailed {
    return open(database, Sql.of("SET session_replication_role = replica"));
  }

  /** Returns the first column of a query of the shared catalogs. */
  public List<String> column(@CompileTimeConstant String query) throws JobFailed {
    try (SqlSession session = open()) {
      return session.rows(query).stream().map(List::getFirst).toList();
    }
  }

  /** Returns the first column of a query in one database. */
  public List<String> column(String database, @CompileTimeConstant String query) throws JobFailed {
    try (SqlSession session = open(database)) {
      return session.rows(query).stream().map(List::getFirst).toList();
    }
  }

  /**
   * Runs a query in every database, and returns all of its rows. The result is held in memory, so
   * it must be small.
   */
  public List<List<String>> rows(@CompileTimeConstant String query) throws JobFailed {
    List<List<String>> rows = new ArrayList<>();
    for (String database : names()) {
      try (SqlSession session = open(database)) {
        rows.addAll(session.rows(query));
      }
    }
    return rows;
  }

  /** Returns the sum of a query's value over all databases. */
  public long sum(@CompileTimeConstant String query) throws JobFailed {
    return rows(query).stream().mapToLong(row -> Long.parseLong(row.getFirst())).sum();
  }
}
