package dev.regent.agent.engine.postgres.standby;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.Job.Upstream;
import dev.regent.agent.engine.postgres.archive.ArchiveGate;
import dev.regent.agent.engine.postgres.archive.UnarchivedWal;
import dev.regent.agent.engine.postgres.backup.DeltaRestore;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Versions;
import dev.regent.agent.engine.postgres.recovery.RecoveryTarget;
import dev.regent.agent.engine.postgres.recovery.Starter;
import dev.regent.agent.engine.postgres.recovery.WalReceiverStop;
import dev.regent.agent.engine.postgres.server.ControlFile;
import dev.regent.agent.engine.postgres.server.DataDirectory;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.postgres.wal.TimelineHistory;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.SystemId;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.report.ProblemCode;
import dev.regent.protocol.wal.AcknowledgedWal;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Makes this server a standby of a primary, with its present data, after a rewind, or from a new
 * copy (D1, D2).
 *
 * <p>The server is first started without an upstream, so that its exact end of WAL is known. That
 * position is compared with the upstream's history. If it is past the fork, where that history left
 * the server's timeline, the server has diverged.
 *
 * <p><b>Failure modes.</b> The main ones are {@code wrong-system-id}, {@code upstream-unreachable}
 * and {@code not-streaming}; also {@code diverged}, {@code ahead} and {@code wal-gone} if the job
 * permits neither a rewind nor a new copy, and those of {@link DiscardCheck}.
 */
public record Rejoin(
    ServerContext server,
    DataDirectory directory,
    Starter starter,
    UnarchivedWal unarchived,
    Supplier<AcknowledgedWal> acknowledged) {
  private static final Set<String> ARCHIVING = Set.of("on", "always");

  public void follow(Job.Follow job, StallWatch stalls) throws JobFailed, IOException {
    BaseBackup copy = new BaseBackup(server, directory, job);
    copy.resume();
    if (directory.isAbsent()) {
      clone(job, copy);
      stalls.succeeded();
      return;
    }
    directory.requireOurs();
    if (directory.isWhole()) {
      new RecoveryTarget(server).requireNone();
    }
    SystemId own = systemId(job.upstream());
    if (!own.equals(job.upstream().systemId())) {
      throw foreign(own, job.upstream());
    }
    try (UpstreamServer upstream = stalls.connect(job.upstream())) {
      try {
        upstream.require(own);
        keepUnarchived(upstream, Set.of("on"));
        remedyStall(job, upstream, stalls);
        join(job, upstream, copy);
      } catch (JobFailed failed) {
        stalls.failed(failed, upstream);
        throw failed;
      }
    }
    stalls.succeeded();
    new CheckpointWal(server).discard();
  }

  private void remedyStall(Job.Follow job, UpstreamServer upstream, StallWatch stalls)
      throws JobFailed, IOException {
    switch (stalls.next(job, upstream, new DiscardCheck(this, job, upstream))) {
      case NONE -> {}
      case RESTART -> {
        var _ = new PatientShutdown(server).stopOrKill();
      }
      case COPY -> {
        releaseSlot();
        replace(upstream, new BaseBackup(server, directory, job));
        stalls.copied();
      }
    }
  }

  /**
   * Frees this node's replication slot on the primary, because taking a copy needs that slot. A
   * consistent server only stops its WAL receiver, and any other server is killed.
   */
  void releaseSlot() throws JobFailed, IOException {
    if (isConsistent()) {
      new WalReceiverStop(server, directory).stop();
    } else {
      server.kill();
    }
  }

  /** Takes a new copy on an operator's order. */
  public void reinitialize(Job.Reinitialize job) throws JobFailed, IOException {
    new Reinitialization(this, job).run();
  }

  void clone(Job.Follow job, BaseBackup copy) throws JobFailed, IOException {
    try (UpstreamServer upstream = UpstreamServer.connect(server.sessions(), job.upstream())) {
      upstream.require(job.upstream().systemId());
      keepUnarchived(upstream, ARCHIVING);
      if (!new BackupRepair(copy, upstream).restoreFirstCopy()) {
        copy.take(upstream);
      }
      followCopied(job, upstream, copy);
    }
  }

  private void join(Job.Follow job, UpstreamServer upstream, BaseBackup copy)
      throws JobFailed, IOException {
    Rewind rewind = new Rewind(server, directory);
    if (copy.isUnprovenBackup()) {
      followCopied(job, upstream, copy);
    } else if ((copy.isFresh() || rewind.isDone()) && isConsistent()) {
      // The copied or rewound server has reached consistency. Its upstream may have changed since
      // the copy or the rewind, so check for divergence as usual.
      directory.markIntact();
      joinRunning(job, upstream, copy);
      copy.removeOldKept();
    } else if (copy.isFresh()) {
      followCopied(job, upstream, copy);
    } else if (rewind.isDone()) {
      followRewound(job, upstream, copy);
    } else if (new BackupRepair(copy, upstream).isUnderWay()) {
      repairOrRebuild(job, upstream, copy);
    } else if (!directory.isWhole()) {
      requirePermission(job, ProblemCode.NOT_INTACT, "a rewind or a copy here did not finish");
      rebuild(job, upstream, copy);
    } else if (new RecoveryWalCheck(server).lacksBeginning()) {
      new DiscardCheck(this, job, upstream).requireAllowed();
      requirePermission(
          job, ProblemCode.WAL_MISSING, "the WAL files that recovery starts from are missing");
      rebuild(job, upstream, copy);
    } else {
      streaming().placeAnchor(job);
      starter.startAlone();
      joinRunning(job, upstream, copy);
      // An earlier attempt may have marked the directory for a rewind that is no longer needed.
      directory.markIntact();
    }
  }

  /**
   * Saves the WAL that this node has not archived (D3). For a former primary, it is enough to do
   * this just before it follows the new primary. Until then the server removes no WAL, because in
   * recovery only a restartpoint does that, and a restartpoint needs a new checkpoint record from
   * the primary.
   *
   * @param modes the values of {@code archive_mode} under which the caller's next step would lose
   *     that WAL
   */
  private void keepUnarchived(UpstreamServer primary, Set<String> modes)
      throws JobFailed, IOException {
    if (!unarchived.waiting().isEmpty()
        && directory.isWhole()
        && (!isConsistent() || modes.contains(server.setting("archive_mode")))) {
      unarchived.keepWaiting(primary.history());
    }
  }

  /** A server in recovery accepts no login before it is consistent, and sometimes not even then. */
  private boolean isConsistent() throws JobFailed, IOException {
    if (server.warmStandby().isPresent()) {
      return true;
    }
    if (server.processes().postmaster().isEmpty()) {
      return false;
    }
    try (SqlSession _ = server.sessions().fresh()) {
      return true;
    } catch (JobFailed notYet) {
      return false;
    }
  }

  private void joinRunning(Job.Follow job, UpstreamServer upstream, BaseBackup copy)
      throws JobFailed, IOException {
    DiscardCheck.inheritLists(server.layout(), upstream);
    StreamingCheck following = new StreamingCheck(server, job.through());
    if (following.isReceiving(job.upstream()) && directory.cut().isEmpty()) {
      streaming().admit(job);
      following.await(upstream);
      return;
    }
    new WalReceiverStop(server, directory).stop();
    if (server.processes().postmaster().isEmpty()) {
      starter.startAlone();
    }
    WalPosition end = server.end();
    TimelineHistory history = upstream.history();
    Lsn theirs = upstream.flushed();
    WalSupply supply = new WalSupply(server, upstream, history, theirs);
    boolean isByHand = new DiscardCheck(this, job, upstream).requireAllowed(end);
    if (isByHand && history.asLineage().clip(end).isPresent()) {
      // pg_rewind would take two timelines with the same number for one.
      requirePermission(job, ProblemCode.DIVERGED, end + " here follows a promotion by hand");
      rebuild(job, upstream, copy);
    } else if (!history.contains(end)) {
      requirePermission(job, ProblemCode.DIVERGED, divergedText(job, end, history));
      rewind(job, upstream, copy, end);
    } else if (end.timeline().equals(history.timeline()) && !theirs.isAtLeast(end.lsn())) {
      requirePermission(job, ProblemCode.AHEAD, end + " here is ahead of " + theirs + " there");
      rebuild(job, upstream, copy);
    } else if (!supply.ensureFrom(end.lsn()) && !supply.catchUpFromArchive(end.lsn())) {
      requirePermission(
          job, ProblemCode.WAL_GONE, job.upstream().node() + " has no WAL from " + end);
      repairOrRebuild(job, upstream, copy);
    } else if (Versions.reloadsUpstream(server.layout())
        && server.processes().postmaster().isPresent()) {
      streaming().attach(job, upstream);
    } else {
      streaming().start(job, upstream);
    }
  }

  private void rewind(Job.Follow job, UpstreamServer upstream, BaseBackup copy, WalPosition end)
      throws JobFailed, IOException {
    if (job.remedy().allowsRewind() && rewound(upstream, end)) {
      followRewound(job, upstream, copy);
    } else {
      rebuild(job, upstream, copy);
    }
  }

  private boolean rewound(UpstreamServer upstream, WalPosition end) throws JobFailed, IOException {
    upstream.requireCheckpointed();
    keepUnarchived(upstream, ARCHIVING);
    unarchived.protectFromRewind(upstream.session());
    return new Rewind(server, directory).run(upstream, end);
  }

  private void followRewound(Job.Follow job, UpstreamServer upstream, BaseBackup copy)
      throws JobFailed, IOException {
    if (new Rewind(server, directory).complete(upstream)) {
      streaming().start(job, upstream);
    } else {
      requirePermission(job, ProblemCode.WAL_GONE, "the WAL that the rewound node needs is gone");
      rebuild(job, upstream, copy);
    }
  }

  private void rebuild(Job.Follow job, UpstreamServer upstream, BaseBackup copy)
      throws JobFailed, IOException {
    replace(upstream, copy);
    followCopied(job, upstream, copy);
  }

  private void replace(UpstreamServer upstream, BaseBackup copy) throws JobFailed, IOException {
    if (!directory.isIntact()) {
      // The server is killed, because it might hold the replication slot that the copy needs. It
      // has no clients.
      server.kill();
    }
    prepareReplacement(upstream);
    copy.take(upstream);
  }

  /** Saves the unarchived WAL (D3), and deletes the segments that were kept for a rewind. */
  void prepareReplacement(UpstreamServer upstream) throws JobFailed, IOException {
    keepUnarchived(upstream, ARCHIVING);
    new CheckpointWal(server).discard();
  }

  /**
   * Repairs the directory in place from a backup, or else takes a new copy. A repair in place is
   * allowed because the primary has every commit of this directory (D1).
   */
  private void repairOrRebuild(Job.Follow job, UpstreamServer upstream, BaseBackup copy)
      throws JobFailed, IOException {
    BackupRepair repair = new BackupRepair(copy, upstream);
    Optional<DeltaRestore> found = repair.find();
    if (found.isPresent()) {
      prepareReplacement(upstream);
      repair.begin();
    }
    if (repair.isUnderWay() && repair.finish(found)) {
      followCopied(job, upstream, copy);
    } else {
      rebuild(job, upstream, copy);
    }
  }

  /**
   * Starts following from a new copy. If it is a restored backup that cannot catch up, the upstream
   * is copied instead.
   */
  private void followCopied(Job.Follow job, UpstreamServer upstream, BaseBackup copy)
      throws JobFailed, IOException {
    boolean isBackup = copy.isUnprovenBackup();
    BackupCopy backup = new BackupCopy(server);
    new ArchiveGate(server).close();
    if (isBackup) {
      var _ = WalSupply.of(server, upstream).useArchive(new RecoveryWalCheck(server).beginning());
    }
    try {
      streaming().start(job, upstream);
    } catch (JobFailed failed) {
      if (!isBackup || !BackupCopy.isToBlame(failed)) {
        throw failed;
      }
      backup.giveUp(upstream, String.valueOf(failed.getMessage()));
      rebuild(job, upstream, copy);
      return;
    }
    if (isBackup) {
      backup.finish();
    }
    copy.removeOldKept();
  }

  /**
   * Returns the directory's system identifier. An unfinished rewind or an unfinished replacement in
   * place ({@link Overwrite}) may have left no pg_control. The upstream's identifier is then
   * returned, because such a directory is replaced anyway.
   */
  private SystemId systemId(Upstream upstream) throws JobFailed, IOException {
    boolean broken =
        new Rewind(server, directory).isUnfinished()
            || new Overwrite(server, directory).isUnderWay();
    return ControlFile.systemIdOf(server.files(), server.layout().data())
        .or(() -> Optional.of(upstream.systemId()).filter(_ -> broken))
        .orElseThrow(() ->
            JobFailed.stop(
                ProblemCode.NO_CONTROL_FILE, "no pg_control in " + server.layout().data()));
  }

  Streaming streaming() {
    return new Streaming(server, directory, starter);
  }

  private JobFailed foreign(SystemId own, Upstream upstream) {
    return JobFailed.stop(
        ProblemCode.WRONG_SYSTEM_ID,
        "system identifier here is %s, that of %s is %s; they cannot replicate from each other"
            .formatted(own, upstream.node(), upstream.systemId()));
  }

  private String divergedText(Job.Follow job, WalPosition end, TimelineHistory history) {
    return "%s on this node is not in the history of %s, which is on timeline %s with forks %s"
        .formatted(end, job.upstream().node(), history.timeline(), history.forks());
  }

  private static void requirePermission(Job.Follow job, ProblemCode code, String what)
      throws JobFailed {
    if (!job.remedy().allowsCopy()) {
      throw JobFailed.retry(code, what + "; a rewind or rebuild is not permitted yet");
    }
  }
}
