package dev.regent.agent.daemon;

import dev.regent.agent.actor.LocalVoter;
import dev.regent.agent.guard.client.GuardLauncher;
import dev.regent.agent.linux.process.Failure;
import dev.regent.config.settings.DatabaseSettings;
import dev.regent.controller.actor.ClusterSystem;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Session;
import dev.regent.protocol.message.Envelope;
import dev.regent.protocol.message.Message;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.report.PostgresView;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports this node's standby as down while its guard is being replaced, which stops the standby.
 * The report is sent as the last one of the old guard's session. Without it, the primary's commits
 * would keep waiting for the stopped standby, because this daemon's agent can report only after the
 * new guard has started.
 */
final class DownReport implements GuardLauncher.Replacement {
  private static final Logger LOG = LoggerFactory.getLogger(DownReport.class);

  /**
   * How long to wait for a leader. A cluster that has no leader for this long normally lacks a
   * majority, and then it has no primary whose commits could be waiting.
   */
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  /**
   * How long to wait for this node's voter to start. The wait adds no delay, because the agent
   * cannot start before the voter anyway.
   */
  private static final Duration OWN_START = Duration.ofMinutes(1);

  private static final Duration BEAT = Duration.ofMillis(20);

  private final DatabaseSettings database;
  private final CompletableFuture<ClusterSystem> cluster;
  private final Supplier<MonotonicTime> clock;

  DownReport(
      DatabaseSettings database,
      CompletableFuture<ClusterSystem> cluster,
      Supplier<MonotonicTime> clock) {
    this.database = database;
    this.cluster = cluster;
    this.clock = clock;
  }

  /** Waits until a leader is known, so that the report reaches it at once. */
  @Override
  public void begins() {
    try {
      ClusterSystem system = cluster.get(OWN_START.toMillis(), TimeUnit.MILLISECONDS);
      MonotonicTime end = clock.get().plus(PATIENCE);
      while (clock.get().isBefore(end) && voter(system).flatMap(VoterState::leader).isEmpty()) {
        Thread.sleep(BEAT);
      }
    } catch (TimeoutException | ExecutionException nobodyToTell) {
      LOG.warn(
          "{}: cannot announce the standby's restart: {}",
          database.name(),
          nobodyToTell instanceof TimeoutException
              ? "the daemon is still starting"
              : Failure.describe(nobodyToTell));
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void stopped(Session ended) {
    if (!cluster.isDone() || cluster.isCompletedExceptionally()) {
      return;
    }
    ClusterSystem system = cluster.join();
    LocalVoter own = LocalVoter.of(voter(system));
    Message.Report last = new Message.Report(down(ended, clock.get()));
    Stream.concat(database.nodes().stream(), own.nodes().stream())
        .distinct()
        .map(node -> new Envelope(database.name(), own.formation(), ended.node(), node, last))
        .forEach(system.router()::send);
  }

  private Optional<VoterState> voter(ClusterSystem system) {
    return system.view(database.name()).state();
  }

  /**
   * Builds a report of a stopped server. It needs no probe, and cannot make this node a candidate
   * for promotion.
   */
  private static NodeReport down(Session session, MonotonicTime now) {
    return new NodeReport(
        session,
        now.nanos(),
        Revision.NONE,
        false,
        PostgresView.ABSENT.with(PostgresStatus.STOPPED),
        false,
        false,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.of(List.of()),
        Optional.empty(),
        Optional.of(List.of()),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.of(true),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }
}
