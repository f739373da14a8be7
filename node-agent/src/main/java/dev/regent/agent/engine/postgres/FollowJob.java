package dev.regent.agent.engine.postgres;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.archive.BacklogArchiver;
import dev.regent.agent.engine.postgres.commits.SubscriptionGaps;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.job.Waits;
import dev.regent.agent.engine.postgres.recovery.UnloggedTables;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.standby.Cascading;
import dev.regent.agent.engine.postgres.standby.Rejoin;
import dev.regent.agent.engine.postgres.standby.StallWatch;
import dev.regent.agent.engine.postgres.witness.UnfinishedFetch;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/**
 * Makes the server follow a primary, and notifies the background checks that need to know which
 * primary that is.
 */
final class FollowJob {
  /**
   * The delay before a job that repeats the last successful one. Such a job is given when the
   * stream of WAL has ended. If the stream ended because the primary stopped, the change of primary
   * cancels the job during this delay.
   */
  private static final Duration ROLE_CHANGE_FIRST = Duration.ofMillis(200);

  private final BacklogArchiver backlog;
  private final SubscriptionGaps subscriptions;
  private final Cascading cascading;
  private final StallWatch stalls;
  private Optional<Job.Follow> lastSuccess = Optional.empty();

  FollowJob(
      ServerContext server,
      BacklogArchiver backlog,
      SubscriptionGaps subscriptions,
      Cascading cascading) {
    this.backlog = backlog;
    this.subscriptions = subscriptions;
    this.cascading = cascading;
    this.stalls = new StallWatch(server);
  }

  StallWatch stalls() {
    return stalls;
  }

  void run(Job.Follow job, Rejoin rejoin) throws JobFailed, IOException {
    boolean isRepeated = lastSuccess.filter(job::hasSameGoalAs).isPresent();
    lastSuccess = Optional.empty();
    if (isRepeated && rejoin.server().processes().postmaster().isPresent()) {
      Waits.pause(ROLE_CHANGE_FIRST);
    }
    rejoin.server().peers().follow(job.upstream().node());
    UnfinishedFetch.cleanUp(rejoin.server());
    backlog.follow(job.upstream().endpoint());
    UnloggedTables unlogged = new UnloggedTables(rejoin.server());
    unlogged.interruptPromotion();
    rejoin.follow(job, stalls);
    unlogged.discard();
    subscriptions.following();
    cascading.followed(job);
    lastSuccess = Optional.of(job);
  }
}
