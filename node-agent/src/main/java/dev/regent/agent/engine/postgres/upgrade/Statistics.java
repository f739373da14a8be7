package dev.regent.agent.engine.postgres.upgrade;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.postgres.upgrade.lists.Cursors;
import dev.regent.agent.engine.postgres.upgrade.lists.FewNames;
import dev.regent.agent.engine.sql.Quote;
import dev.regent.agent.engine.sql.Sql;
import java.time.Duration;
import java.util.Optional;

/** Analyzes one database. A table that cannot be analyzed does not affect the others. */
public record Statistics(ServerContext server, String database) {
  private static final Duration LIMIT = Duration.ofDays(7);
  private static final String TABLES =
      "SELECT oid, oid::regclass FROM pg_class WHERE relkind IN ('r', 'm', 'p')"
          + " AND relpersistence <> 't' ORDER BY 1";

  /**
   * Collects rough statistics, which takes seconds. Tables that cannot be analyzed are ignored,
   * because {@link #collect} reports them later.
   */
  void collectRoughly() throws JobFailed {
    var _ = analyze(Sql.of("SET default_statistics_target = 1; SET lock_timeout = '10ms'"));
  }

  /**
   * Analyzes the database, and returns advice for the operator if any table could not be analyzed.
   */
  public Optional<String> collect() throws JobFailed {
    return analyze(Sql.of("SET lock_timeout = '2s'"));
  }

  private Optional<String> analyze(Sql settings) throws JobFailed {
    try (SqlSession session = new Databases(server).open(database).answerWithin(LIMIT)) {
      session.run("SET statement_timeout = 0; ?", settings);
      if (Databases.refusal(session, Sql.of("ANALYZE")).isEmpty()) {
        return Optional.empty();
      }
      FewNames failed = new FewNames();
      Cursors.forEachRow(
          session,
          Sql.of(TABLES),
          table ->
              Databases.refusal(session, analyzeTable(table.getFirst()))
                  .ifPresent(why -> failed.add("%s (%s)".formatted(table.getLast(), why))));
      return failed
          .text()
          .map(names ->
              Quote.forMessage(
                  "run ANALYZE in the database %s for the tables where it failed: %s"
                      .formatted(database, names)));
    }
  }

  /**
   * Returns a statement that analyzes the table with this OID, unless it has been dropped. The
   * server looks up the name itself, because the name need not be valid UTF-8.
   */
  private static Sql analyzeTable(String oid) {
    return Sql.of(
        "DO ?",
        Sql.of(
                "BEGIN EXECUTE concat((SELECT 'ANALYZE ' || oid::regclass FROM pg_class"
                    + " WHERE oid = ?)); END",
                oid)
            .text());
  }
}
