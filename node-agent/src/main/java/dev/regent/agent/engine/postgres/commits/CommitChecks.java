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
public final class CommitChecks implements PeriodicChecks.Check {
  private final ServerContext server;
  private final TakenNames names;

  public CommitChecks(ServerContext server) {
    this.server = server;
    this.names = new TakenNames(server);
  }

  @Override
  public void run(SqlSession session) throws JobFailed, IOException {
    PossibleLoss.report(server);
    names.run(session);
    new CommitLibraryCheck(server).run(session);
    new AsynchronousCommits(server).run(session);
  }
}
