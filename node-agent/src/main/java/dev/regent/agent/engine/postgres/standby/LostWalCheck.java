package dev.regent.agent.engine.postgres.standby;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.wal.ContinuedTimelines;
import dev.regent.agent.engine.postgres.wal.FlushPosition;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.report.ProblemCode;
import java.io.IOException;
import java.util.Optional;

/**
 * Prevents the rewind or replacement of a standby that has WAL which the primary has lost (D4). The
 * check is repeated at each attempt to follow the primary, so it needs no state and outlasts
 * restarts.
 */
record LostWalCheck(ServerContext server, UpstreamServer upstream) {
  /**
   * Copies the primary's list of the timelines that began when a primary was promoted again at the
   * end of its own WAL, as after a restart ({@link ContinuedTimelines}). A standby can be past the
   * start of such a timeline only if that primary has lost WAL. Once this node is promoted, its own
   * standbys read the list from it.
   */
  void inherit() throws JobFailed {
    new ContinuedTimelines(server.layout()).add(ContinuedTimelines.of(upstream.session()));
  }

  /**
   * Fails if this node's diverged WAL is WAL that the primary has lost, because only an operator
   * may discard that. The check is skipped in a site that follows the other site, because a
   * following site refuses {@code regent reinit}, the command for discarding that WAL. Its nodes
   * take a new copy, and keep the old directory (D1).
   */
  void requireNoLoss(Job.Follow job, WalPosition end) throws JobFailed, IOException {
    if (job.toOtherSite()) {
      return;
    }
    Optional<WalPosition> loss =
        ContinuedTimelines.loss(
            upstream.history(),
            ContinuedTimelines.of(upstream.session()),
            new FlushPosition(server.layout()).history(end.timeline()),
            end.lsn());
    if (loss.isPresent()) {
      throw JobFailed.retry(ProblemCode.PRIMARY_LOST_WAL, message(loss.get(), end));
    }
  }

  private String message(WalPosition fork, WalPosition end) {
    NodeId primary = upstream.upstream().node();
    NodeId self = server.settings().node();
    return ("acknowledged commits may be missing on the primary %1$s. A primary came back with its"
            + " WAL ending at %3$s, as from an older snapshot, but %2$s has WAL up to %4$s. Regent"
            + " leaves %2$s as it is until you choose. To keep the commits on %2$s and give up what"
            + " %1$s has committed since then, run \"regent failover --target %2$s"
            + " --accept-data-loss\". To go on with %1$s and give up the commits that only %2$s"
            + " has, run \"regent reinit --node %2$s\", which keeps the old directory aside. In"
            + " protection mode, that needs another standby or a change to availability mode")
        .formatted(primary, self, fork, end);
  }
}
