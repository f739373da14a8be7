package dev.regent.controller.http.patroni;

import dev.regent.controller.http.view.NodeViews;
import dev.regent.controller.http.view.Positions;
import dev.regent.controller.http.view.Quorum;
import dev.regent.controller.role.view.Observations;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.NodeTags;
import dev.regent.protocol.pooler.PoolerReport;
import dev.regent.protocol.pooler.PoolerVerdict;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.report.PostgresView;
import dev.regent.protocol.report.WarningCode;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.state.Phase;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * This node as its own agent and voter see it. Health checks are answered from this view.
 *
 * @param report the newest report of the node's own agent, however old it is
 */
public record LocalNode(
    VoterState voter, Optional<Observations.Heard<NodeReport>> report, MonotonicTime now) {

  public NodeId self() {
    return voter.setup().self();
  }

  /** Returns the report if it is recent enough to describe the present. */
  public Optional<NodeReport> fresh() {
    return report
        .filter(heard -> heard.isWithin(voter.setup().lease().patience(), now))
        .map(Observations.Heard::what);
  }

  /**
   * Returns the result of the pooler's health check. It comes from the agent's report to the voter,
   * because the local {@code report} does not contain it.
   */
  public Optional<PoolerVerdict> poolerVerdict() {
    return voter
        .observations()
        .report(self())
        .filter(heard -> heard.isWithin(voter.setup().lease().patience(), now))
        .flatMap(heard -> heard.what().pooler())
        .flatMap(PoolerReport::verdict);
  }

  /** Returns the age of the newest report. */
  public Optional<Duration> age() {
    return report.map(heard -> now.since(heard.at()));
  }

  public boolean isWitness() {
    return voter.setup().isWitness(self());
  }

  /**
   * Returns whether PostgreSQL is writable, admits clients, and has the right to accept writes.
   * That right comes from a live lease, or from a committed pause that names this node as the
   * primary. Leases lapse during a pause, but clients must be able to continue. The right from a
   * pause therefore also covers the time after an operator has resumed the cluster, until the node
   * has taken the lease again (H6).
   */
  public boolean isPrimary() {
    return fresh()
        .filter(NodeReport::open)
        .filter(told -> told.isWritable() || isPausedPrimary(told))
        .isPresent();
  }

  private boolean isPausedPrimary(NodeReport told) {
    return told.paused()
        && told.postgres().status() == PostgresStatus.PRIMARY
        && voter
            .replica()
            .state()
            .flatMap(state -> writableInPause(state.phase()))
            .filter(self()::equals)
            .isPresent();
  }

  /**
   * Returns the node that may write during a pause. No other node can be granted the primary role
   * before the pause has ended.
   */
  private static Optional<NodeId> writableInPause(Phase phase) {
    return switch (phase) {
      case Phase.Paused paused -> paused.primary();
      case Phase.Resuming resuming -> Optional.of(resuming.holder().node());
      case Phase.Vacant _, Phase.Standby _, Phase.Bootstrapping _, Phase.Granted _ ->
          Optional.empty();
      case Phase.Primary _, Phase.SwitchingOver _, Phase.Revoked _ -> Optional.empty();
    };
  }

  /** Returns whether this node's PostgreSQL is a standby that responds and admits clients. */
  public boolean isReplica() {
    return fresh()
        .filter(NodeReport::open)
        .filter(told -> told.postgres().status() == PostgresStatus.STANDBY)
        .isPresent();
  }

  /** Returns this node's tags under Patroni's names. */
  Optional<SortedMap<String, Object>> tags() {
    return PatroniTags.of(NodeViews.tags(ordered()), ordered().follows().map(NodeId::name));
  }

  /**
   * Returns whether load balancers may send read-only clients to this node. That is not so if an
   * operator has set its tag {@code no-readers}, drained it, or put it into maintenance.
   */
  public boolean takesReaders() {
    return ordered().takesReaders();
  }

  /** Returns whether an operator has set an apply delay for this node. */
  public boolean isDelayed() {
    return ordered().delay().isPresent();
  }

  private NodeTags ordered() {
    return voter.replica().state().map(state -> state.tags(self())).orElse(NodeTags.NONE);
  }

  /** Returns whether PostgreSQL answers, as a primary or as a standby. */
  public boolean isRunning() {
    return fresh().filter(told -> told.postgres().status().answers()).isPresent();
  }

  /** Returns whether changed settings are waiting for a restart of this node's PostgreSQL. */
  public boolean isRestartPending() {
    return fresh().flatMap(NodeReport::warnings).orElse(List.of()).stream()
        .anyMatch(warning -> warning.is(WarningCode.PENDING_RESTART));
  }

  public boolean isStreaming() {
    return fresh()
        .flatMap(told -> told.postgres().receiver())
        .filter(PostgresView.Receiver::streaming)
        .isPresent();
  }

  /**
   * Returns whether a primary may be writing rows that this standby does not receive. Only a node
   * that has a majority can know that there is no primary.
   */
  boolean mayBeStale() {
    return !isStreaming()
        && !(Quorum.of(voter, now).held()
            && voter.replica().state().filter(state -> !mayHavePrimary(state.phase())).isPresent());
  }

  /** A switchover ends the stream only when its primary stops. */
  private static boolean mayHavePrimary(Phase phase) {
    return switch (phase) {
      case Phase.Primary _, Phase.Paused _, Phase.Resuming _, Phase.Standby _ -> true;
      case Phase.Vacant _, Phase.Bootstrapping _, Phase.Granted _ -> false;
      case Phase.SwitchingOver _, Phase.Revoked _ -> false;
    };
  }

  /**
   * Returns whether this node is in the synchronous set, and commits wait for at least one member
   * of that set.
   */
  public boolean isSynchronous() {
    return syncRole() != SyncRole.REPLICA;
  }

  public SyncRole syncRole() {
    return voter
        .replica()
        .state()
        .filter(state -> !state.isRelaxing())
        .map(DatabaseState::sync)
        .map(
            sync -> SyncRole.of(sync.contains(self()), sync.members().size(), sync.confirmations()))
        .orElse(SyncRole.REPLICA);
  }

  public boolean isPaused() {
    return voter
        .replica()
        .state()
        .filter(state -> state.phase() instanceof Phase.Paused)
        .isPresent();
  }

  /**
   * Returns how many bytes of WAL this node has not replayed. The lag is measured from the
   * primary's last reported position or, without such a report, from the highest position that any
   * node has reported ({@link Positions#reference}). Returns nothing if that position or this
   * node's own is unknown.
   */
  public Optional<Long> replayLagBytes() {
    return fresh().flatMap(told -> Positions.replayLagBytes(reference(), told.postgres()));
  }

  /**
   * Returns how many bytes of WAL this node has not received, measured from the same position as
   * {@link #replayLagBytes}. Returns nothing if that position or this node's own is unknown.
   */
  public Optional<Long> writeLagBytes() {
    return fresh().flatMap(told -> Positions.lagBytes(reference(), told.postgres()));
  }

  private Optional<Lsn> reference() {
    return Positions.reference(voter);
  }
}
