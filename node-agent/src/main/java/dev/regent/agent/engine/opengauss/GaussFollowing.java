package dev.regent.agent.engine.opengauss;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.job.Waits;
import dev.regent.agent.engine.postgres.server.ControlFile;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.SystemId;
import dev.regent.protocol.report.ProblemCode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Makes a server a standby, using either its present data or a new copy (D1, D2).
 *
 * <p>openGauss itself compares the last local WAL record with the primary's, and neither streams
 * nor acknowledges WAL if they differ (IdentifyConsistence in its source). It reports the same
 * mismatch whether the standby has diverged, is ahead or is too far behind. It keeps reporting that
 * mismatch until a restart, even if the primary changes (HasBuildReason).
 */
final class GaussFollowing {
  private static final List<String> UNFIT = List.of("WAL segment removed", "Timeline not matched");
  private static final Waits.Pace PACE = new Waits.Pace(GaussServer.STEP, Duration.ofSeconds(15));

  private final GaussServer server;
  private final GaussConfig config;
  private final GaussRecovery recovery;
  private final GaussBuild build;

  /**
   * The upstream that was tried last. Any mismatch that the server reports refers to this upstream.
   */
  private Optional<Job.Upstream> tried = Optional.empty();

  GaussFollowing(GaussBuild build) {
    this.server = build.server();
    this.config = build.config();
    this.recovery = build.recovery();
    this.build = build;
  }

  /**
   * Returns once the server is streaming. With {@code reinitializes}, it is always reinitialized
   * first.
   */
  void follow(Job.Follow job, boolean reinitializes) throws JobFailed, IOException {
    Job.Upstream upstream = job.upstream();
    requireKnown(upstream);
    if (reinitializes || server.directory().isAbsent()) {
      build.copy(upstream);
    }
    GaussStatus look = attach(upstream);
    if (UNFIT.contains(look.detail())) {
      if (!job.remedy().allowsCopy()) {
        throw JobFailed.retry(
            ProblemCode.DIVERGED,
            "%s here does not fit %s (%s); a rebuild is not permitted yet"
                .formatted(look.replayed(), upstream.node(), look.detail()));
      }
      build.copy(upstream);
      look = attach(upstream);
    }
    if (!follows(look, upstream)) {
      tried = Optional.empty();
      throw JobFailed.retry(
          ProblemCode.NOT_STREAMING,
          "no WAL of term %s has arrived from %s: %s"
              .formatted(upstream.timeline(), upstream.node(), look.detail()));
    }
    server.directory().markIntact();
    config.admit(job.readers());
  }

  private void requireKnown(Job.Upstream upstream) throws JobFailed, IOException {
    if (!config.links().has(upstream.node())) {
      throw JobFailed.retry(
          ProblemCode.UNKNOWN_SERVER,
          upstream.node() + " was not a data node in cluster.conf when this daemon started");
    }
    if (!server.directory().isAbsent()) {
      server.directory().requireOurs();
      Optional<SystemId> own = ControlFile.systemIdOf(server.files(), server.data());
      if (!own.equals(Optional.of(upstream.systemId()))) {
        throw JobFailed.stop(
            ProblemCode.WRONG_SYSTEM_ID,
            "system identifier here is %s, that of %s is %s"
                .formatted(
                    own.map(SystemId::toString).orElse("unreadable"),
                    upstream.node(),
                    upstream.systemId()));
      }
    }
  }

  private GaussStatus attach(Job.Upstream upstream) throws JobFailed, IOException {
    boolean hasVerdict =
        GaussStatus.askIfUp(config.sql())
            .filter(look -> look.detail().matches(".* (removed|not matched)"))
            .isPresent();
    if (hasVerdict && !tried.equals(Optional.of(upstream))) {
      recovery.kill();
    }
    tried = Optional.of(upstream);
    server.directory().removeCut();
    recovery.start(upstream.node()::equals);
    config.sql().select("* FROM disable_conn('polling_connection', '', 0)");
    config.apply(upstream.node()::equals, SyncRule.BLOCK);
    var _ =
        server
            .waits()
            .whileAdvancing(
                () -> isDecided(look(), upstream), () -> look().replayed().lsn().value(), PACE);
    return look();
  }

  private boolean isDecided(GaussStatus look, Job.Upstream upstream) {
    return follows(look, upstream) || UNFIT.contains(look.detail());
  }

  private boolean follows(GaussStatus look, Job.Upstream upstream) {
    return look.streams()
        && config.links().source(look.channel()).equals(upstream.node())
        && look.replayed().timeline().equals(upstream.timeline());
  }

  private GaussStatus look() throws JobFailed, IOException {
    return GaussStatus.ask(config.sql());
  }
}
