package dev.regent.agent.engine.postgres.commits;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import java.util.List;

/**
 * A logical replication subscription that the operator has created. The names are quoted as SQL
 * identifiers.
 */
record Subscription(String database, String name, String synchronousCommit) {
  private static final int MOST = 10_000;

  /** Returns all subscriptions except those of an online upgrade, which a failover ends (U7). */
  static List<Subscription> all(SqlSession session) throws JobFailed {
    return session
        .rows(
            "SELECT quote_ident(datname), quote_ident(subname), subsynccommit"
                + " FROM pg_subscription JOIN pg_database d ON d.oid = subdbid"
                + " WHERE subpublications <> '{regent_upgrade}' ORDER BY 1, 2 LIMIT ?",
            MOST)
        .stream()
        .map(row -> new Subscription(row.get(0), row.get(1), row.get(2)))
        .toList();
  }
}
