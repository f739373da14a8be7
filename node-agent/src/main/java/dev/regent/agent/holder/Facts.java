package dev.regent.agent.holder;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.Observation;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.Revision;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.report.PostgresStatus;
import java.time.Duration;
import java.util.Optional;

/**
 * What the agent knows about its PostgreSQL server from probes, and from the results of its jobs. A
 * job is one operation on the server, such as a start or a promotion.
 *
 * @param observed the last probe, which started at {@code observedAt}
 * @param look the number of that probe. It increases with every probe of a session, even across
 *     daemons.
 * @param hungSince when the server began to hang, if it still does. It hangs if it does not answer,
 *     or if it flushes no WAL although a process is waiting for a flush.
 * @param notWritableSince since when the server has not been writable
 * @param progress the progress of the server's recovery
 * @param followed the completed job that made the server a standby of a primary, for as long as the
 *     server keeps following that primary
 * @param problem the failure of a job, which the agent reports to the leader
 */
public record Facts(
    Optional<Observation> observed,
    MonotonicTime observedAt,
    long look,
    Optional<MonotonicTime> hungSince,
    Optional<MonotonicTime> notWritableSince,
    Progress progress,
    Optional<Job.Follow> followed,
    Optional<NodeReport.Cut> cut,
    Optional<NodeReport.Promoted> promoted,
    Optional<NodeReport.Sync> sync,
    Optional<NodeReport.Stopped> stopped,
    Optional<NodeReport.Problem> problem) {

  static final Facts NONE =
      new Facts(
          Optional.empty(),
          MonotonicTime.ZERO,
          0,
          Optional.empty(),
          Optional.empty(),
          Progress.NONE,
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty());

  /**
   * Returns the facts after another probe.
   *
   * @param patience how long a primary may take to flush WAL before it counts as stalled. A flush
   *     that is merely slow must not cause a failover (I12).
   */
  Facts seen(Observation latest, MonotonicTime begun, MonotonicTime now, Duration patience) {
    boolean stands = standsStill(latest);
    boolean silent = latest.postgres().status() == PostgresStatus.UNRESPONSIVE;
    Optional<MonotonicTime> hung =
        silent || stands ? Optional.of(hungSince.orElse(now)) : Optional.empty();
    boolean stalled =
        stands && hung.filter(since -> now.since(since).compareTo(patience) >= 0).isPresent();
    Observation next =
        stalled ? latest.with(latest.postgres().with(PostgresStatus.STALLED)) : latest;
    PostgresStatus status = next.postgres().status();
    Optional<MonotonicTime> down =
        status == PostgresStatus.PRIMARY
            ? Optional.empty()
            : Optional.of(notWritableSince.orElse(now));
    Optional<NodeReport.Sync> inForce =
        status.isOutOfRecovery() || status == PostgresStatus.UNRESPONSIVE ? sync : Optional.empty();
    return new Facts(
        Optional.of(next),
        begun,
        Math.max(look + 1, begun.nanos()),
        hung,
        down,
        progress.seen(this, latest, begun),
        followed,
        cut,
        promoted,
        inForce,
        stopped,
        problem);
  }

  /** Returns how long PostgreSQL has not been writable. */
  Duration notWritable(MonotonicTime now) {
    return notWritableSince.map(now::since).orElse(Duration.ZERO);
  }

  /** Returns how long the server has neither been writable nor made progress in recovery. */
  Duration withoutProgress(MonotonicTime now) {
    return notWritableSince
        .map(since -> now.since(MonotonicTime.max(since, progress.advancedAt())))
        .orElse(Duration.ZERO);
  }

  /**
   * Returns whether this probe and the last both found a process waiting for the disk, with no WAL
   * flushed in between.
   */
  private boolean standsStill(Observation latest) {
    return latest.awaitsDisk()
        && observed
            .filter(Observation::awaitsDisk)
            .filter(last -> last.postgres().flushed().equals(latest.postgres().flushed()))
            .isPresent();
  }

  Facts following(Optional<Job.Follow> done) {
    return new Facts(
        observed,
        observedAt,
        look,
        hungSince,
        notWritableSince,
        progress,
        done,
        cut,
        promoted,
        sync,
        stopped,
        problem);
  }

  Facts with(NodeReport.Cut next) {
    return new Facts(
        observed,
        observedAt,
        look,
        hungSince,
        notWritableSince,
        progress,
        Optional.empty(),
        Optional.of(next),
        promoted,
        sync,
        stopped,
        problem);
  }

  Facts with(NodeReport.Promoted next) {
    return new Facts(
        observed,
        observedAt,
        look,
        hungSince,
        notWritableSince,
        progress,
        Optional.empty(),
        Optional.empty(),
        Optional.of(next),
        Optional.empty(),
        Optional.empty(),
        problem);
  }

  Facts with(NodeReport.Sync next) {
    return new Facts(
        observed,
        observedAt,
        look,
        hungSince,
        notWritableSince,
        progress,
        followed,
        cut,
        promoted,
        Optional.of(next),
        stopped,
        problem);
  }

  Facts withoutSync() {
    return new Facts(
        observed,
        observedAt,
        look,
        hungSince,
        notWritableSince,
        progress,
        followed,
        cut,
        promoted,
        Optional.empty(),
        stopped,
        problem);
  }

  Facts with(NodeReport.Stopped next) {
    return new Facts(
        observed,
        observedAt,
        look,
        hungSince,
        notWritableSince,
        progress,
        followed,
        cut,
        promoted,
        sync,
        Optional.of(next),
        problem);
  }

  Facts withProblem(Optional<NodeReport.Problem> next) {
    return new Facts(
        observed,
        observedAt,
        look,
        hungSince,
        notWritableSince,
        progress,
        followed,
        cut,
        promoted,
        sync,
        stopped,
        next);
  }

  /**
   * Returns the facts with the reported job failure assigned to a newer revision, at which the
   * failed job is still wanted.
   */
  Facts withProblemAt(Revision revision) {
    return withProblem(
        problem.map(known ->
            new NodeReport.Problem(revision, known.code(), known.message(), known.retry())));
  }

  /**
   * Restarts the clock that measures how long the server has not been writable. The agent gives up
   * the lease when that time passes a limit, so the server gets the whole limit again (R5).
   */
  Facts awaitingWritable(MonotonicTime now) {
    return new Facts(
        observed,
        observedAt,
        look,
        hungSince,
        Optional.of(now),
        progress,
        followed,
        cut,
        promoted,
        sync,
        stopped,
        problem);
  }

  /**
   * Forgets the reported promise to follow no older primary (S2), because a newer Instruction has
   * ended it.
   */
  Facts withoutCut() {
    return new Facts(
        observed,
        observedAt,
        look,
        hungSince,
        notWritableSince,
        progress,
        followed,
        Optional.empty(),
        promoted,
        sync,
        stopped,
        problem);
  }
}
