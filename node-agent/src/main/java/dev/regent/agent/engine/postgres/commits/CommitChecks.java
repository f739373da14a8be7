package dev.regent.agent.engine.postgres.commits;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.server.PeriodicChecks;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import java.io.IOException;

/**
 * Runs the checks that warn of commits that a failover could lose, or that a past failover may have
 * lost.
 */
public record CommitChecks(ServerContext server) implements PeriodicChecks.Check {
  @Override
  public void run(SqlSession session) throws JobFailed, IOException {
    PossibleLoss.report(server);

    new CommitLibraryCheck(server).run(session);
    new AsynchronousCommits(server).run(session);
  }
}
