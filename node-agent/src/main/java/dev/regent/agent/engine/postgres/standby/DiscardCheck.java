package dev.regent.agent.engine.postgres.standby;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.core.DiscardRule;
import dev.regent.agent.engine.core.DiscardRule.ByHand;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.process.Tool;
import dev.regent.agent.engine.postgres.server.ManualPromotion;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.wal.FlushPosition;
import dev.regent.agent.engine.postgres.wal.SkippedTimelines;
import dev.regent.agent.engine.postgres.wal.TimelineList;
import dev.regent.agent.engine.postgres.wal.WalFiles;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.report.ProblemCode;
import dev.regent.protocol.wal.Lineage;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Applies {@link DiscardRule} to this node before it follows a primary or gives up its data (A2).
 * The check is repeated at each attempt, so it needs no state and outlasts restarts.
 *
 * <p>A site that follows the other site is exempt, because it refuses {@code regent reinit}, the
 * command for giving up WAL. Its nodes take a new copy, and keep the old directory (D1).
 */
record DiscardCheck(Rejoin rejoin, Job.Follow job, UpstreamServer upstream) {
  private static final Duration SCAN_LIMIT = Duration.ofMinutes(1);

  /** Copies the primary's lists of timelines, which this node's own standbys will read. */
  static void inheritLists(Layout layout, UpstreamServer upstream) throws JobFailed {
    for (TimelineList list : TimelineList.values()) {
      list.add(layout, list.of(upstream.session()));
    }
  }

  /**
   * Fails if only an operator may give up the WAL of a server that has replayed it to its end.
   *
   * @return whether the WAL is no part of the primary's, whatever the timeline numbers suggest
   */
  boolean requireAllowed(WalPosition end) throws JobFailed, IOException {
    Lineage lineage = new FlushPosition(layout()).history(end.timeline()).asLineage();
    var own = own(lineage, Optional.of(end.lsn()));
    var primary = primary();
    require(own, primary);
    if (own.byHand() != ByHand.NEVER && DiscardRule.isAncestor(own, primary)) {
      new ManualPromotion(layout()).forget();
      return false;
    }
    return own.byHand() != ByHand.NEVER;
  }

  /**
   * Fails if only an operator may give up the WAL of a server that may not have recovered. A
   * directory that is being rewound or replaced has passed this check before.
   */
  void requireAllowed() throws JobFailed, IOException {
    if (rejoin.directory().isWhole()) {
      TimelineId newest = new SkippedTimelines(layout(), layout().files()).newestUsed();
      Lineage lineage = new FlushPosition(layout()).history(newest).asLineage();
      require(own(lineage, Optional.empty()), primary());
    }
  }

  private void require(DiscardRule.Own own, DiscardRule.Primary primary) throws JobFailed {
    Optional<DiscardRule.Obstacle> obstacle = DiscardRule.obstacle(own, primary);
    if (obstacle.isPresent() && !job.toOtherSite()) {
      NodeId self = rejoin.server().settings().node();
      throw JobFailed.retry(
          obstacle.get().code(), obstacle.get().message(self, upstream.upstream().node()));
    }
  }

  private DiscardRule.Own own(Lineage lineage, Optional<Lsn> end) throws JobFailed, IOException {
    ByHand byHand = ByHand.NEVER;
    Optional<TimelineId> from = new ManualPromotion(layout()).from();
    if (from.isPresent()) {
      boolean isEmpty =
          from.get().equals(lineage.timeline())
              && end.isPresent()
              && !lineage.forks().isEmpty()
              && !mayHaveCommits(lineage, end.get());
      byHand = isEmpty ? ByHand.WITHOUT_COMMITS : ByHand.WITH_COMMITS;
    }
    return new DiscardRule.Own(lineage, end, byHand, rejoin.acknowledged().get().positions());
  }

  private DiscardRule.Primary primary() throws JobFailed {
    return new DiscardRule.Primary(
        upstream.upstream().systemId(),
        upstream.history().asLineage(),
        upstream.flushed(),
        TimelineList.CONTINUED.of(upstream.session()),
        TimelineList.LOSS_ACCEPTED.of(upstream.session()));
  }

  /**
   * Looks for the end of a transaction on the newest timeline. WAL that is gone may have had one.
   */
  private boolean mayHaveCommits(Lineage lineage, Lsn end) throws JobFailed, IOException {
    ServerContext server = rejoin.server();
    WalFiles wal = new WalFiles(layout().wal(), FlushPosition.segmentBytes(upstream.session()));
    Lsn begin = lineage.forks().getLast().lsn();
    List<String> command =
        List.of(
            server.settings().program("pg_waldump"),
            "--path=" + wal.directory(),
            "--start=" + begin,
            "--end=" + end,
            "--rmgr=Transaction",
            "--limit=1",
            wal.segmentName(lineage.timeline(), begin),
            wal.segmentName(lineage.timeline(), end));
    try {
      return server
          .helpers()
          .run(Tool.PG_WALDUMP, command, SCAN_LIMIT)
          .contains("rmgr: Transaction");
    } catch (JobFailed unreadable) {
      if (unreadable.code() == ProblemCode.CANCELLED) {
        throw unreadable;
      }
      return true;
    }
  }

  private Layout layout() {
    return rejoin.server().layout();
  }
}
