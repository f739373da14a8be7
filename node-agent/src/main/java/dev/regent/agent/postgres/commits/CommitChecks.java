package dev.regent.agent.postgres.commits;

import dev.regent.agent.postgres.job.JobFailed;
import dev.regent.agent.postgres.server.PeriodicChecks;
import dev.regent.agent.postgres.server.ServerContext;
import dev.regent.agent.postgres.sql.SqlSession;
import java.io.IOException;

/** Runs the checks that name what a failover could lose, and what it may have lost. */
public record CommitChecks(ServerContext server) implements PeriodicChecks.Check {
  @Override
  public void run(SqlSession session) throws JobFailed, IOException {
    PossibleLoss.report(server);
    new CommitLibraryCheck(server).run(session);
    new AsynchronousCommits(server).run(session);
  }
}
