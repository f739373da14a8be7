package dev.regent.agent.engine.postgres.upgrade;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Versions;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.sql.Quote;
import dev.regent.agent.engine.sql.Sql;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Updates the statistics and the extensions after a major upgrade, while the primary already serves
 * clients. Every step can be repeated, so a new primary starts over after a failover.
 */
public record Aftercare(ServerContext server) {
  private static final Duration LIMIT = Duration.ofDays(7);
  private static final Duration LOCK_LIMIT = Duration.ofSeconds(2);
  private static final int FIRST_THAT_KEEPS_STATISTICS = 18;

  /** Only updates the extensions, for databases that have their statistics already. */
  public List<String> withoutAnalyze() throws JobFailed {
    List<String> report = new ArrayList<>();
    for (String database : new Databases(server).names()) {
      updateExtensions(database, report);
    }
    return report.stream().map(Quote::forMessage).toList();
  }

  /**
   * Updates the extensions and the statistics. Returns a report with one sentence for each thing
   * that was done or that the operator has to do.
   */
  public List<String> run() throws JobFailed {
    List<String> report = new ArrayList<>();
    List<String> databases = new Databases(server).names();
    if (Versions.of(server.layout()) < FIRST_THAT_KEEPS_STATISTICS) {
      // Collect rough statistics first, because pg_upgrade has left the planner without any.
      for (String database : databases) {
        new Statistics(server, database).collectRoughly();
      }
    }
    for (String database : databases) {
      updateExtensions(database, report);
    }
    int before = report.size();
    for (String database : databases) {
      new Statistics(server, database).collect().ifPresent(report::add);
    }
    if (report.size() == before) {
      report.add("all databases are analyzed");
    }
    return report.stream().map(Quote::forMessage).toList();
  }

  private void updateExtensions(String database, List<String> report) throws JobFailed {
    for (String name :
        new Databases(server)
            .column(
                database,
                "SELECT name FROM pg_available_extensions WHERE"
                    + " installed_version <> default_version")) {
      report.add(
          failure(database, Sql.of("ALTER EXTENSION ? UPDATE", Sql.identifier(name)))
              .map(why ->
                  "run ALTER EXTENSION %s UPDATE in the database %s, where it failed: %s"
                      .formatted(name, database, why))
              .orElse("the extension %s is updated in the database %s".formatted(name, database)));
    }
  }

  /**
   * Runs a statement, and returns the server's error message if it failed. If the connection is
   * lost, this method throws instead, which ends all remaining work.
   */
  private Optional<String> failure(String database, Sql statement) throws JobFailed {
    try (SqlSession session = new Databases(server).open(database)) {
      session.run("SET statement_timeout = 0; SET lock_timeout = ?", LOCK_LIMIT.toMillis());
      return Databases.refusal(session.answerWithin(LIMIT), statement);
    }
  }
}
