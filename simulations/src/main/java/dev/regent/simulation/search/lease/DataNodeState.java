package dev.regent.simulation.search.lease;

import dev.regent.agent.guard.core.Armed;
import dev.regent.agent.guard.core.GuardState;
import dev.regent.agent.guard.core.RunningOperations;
import dev.regent.agent.holder.AgentState;
import dev.regent.agent.holder.Delegation;
import dev.regent.agent.holder.Facts;
import dev.regent.agent.holder.Lease;
import dev.regent.agent.holder.Progress;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.Term;
import dev.regent.protocol.Voter;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The state of a data node: its agent, its guard and its PostgreSQL server. */
record DataNodeState(AgentState agent, GuardState guard, Server server) {
  /** The state of PostgreSQL. Only the guard changes it, and a change takes no time. */
  enum Server {
    /** No process of the data directory is left. */
    DOWN,
    /** The server is in recovery. */
    STANDBY,
    /** The server would commit a transaction. */
    WRITABLE
  }

  private static final MonotonicTime NEVER = MonotonicTime.ZERO.plus(Duration.ofDays(365));

  boolean isWritable() {
    return server == Server.WRITABLE;
  }

  /** Returns whether the agent believes that it holds the lease. */
  boolean holds(MonotonicTime now) {
    return agent.lease().isLive(now);
  }

  /** Returns the time by which an armed guard must have killed PostgreSQL (H3). */
  Optional<MonotonicTime> killedBy() {
    Duration budget = agent.setup().lease().guardBudget();
    return guard.rights().armed().map(Armed::deadline).map(deadline -> deadline.plus(budget));
  }

  /**
   * Drops the state that cannot affect a later step of this search: reports and their times, retry
   * counts, and whatever only the log or the leader needs.
   *
   * <p>Without those times, a holder never gives up on a server that does not become writable (R5).
   * That hides no violation, because the holder merely keeps its lease for longer.
   */
  DataNodeState forgetting() {
    return new DataNodeState(agent(agent), guard(guard), server);
  }

  private static AgentState agent(AgentState state) {
    return new AgentState(
        state.setup(),
        state.session(),
        state.obeyed(),
        state.paused(),
        state.order(),
        new AgentState.Contact(Optional.empty(), Term.ZERO, MonotonicTime.ZERO),
        lease(state.lease()),
        facts(state.facts()),
        work(state.work()),
        Optional.empty(),
        new AgentState.Reporting(0, NEVER, false),
        state.clock(),
        AgentState.VipSeat.AWAY,
        Optional.empty(),
        Optional.empty());
  }

  /**
   * Sorts the voters' acknowledgments of the latest lease requests, because their order does not
   * matter, and drops the acknowledgments of earlier requests.
   */
  private static Lease lease(Lease lease) {
    return new Lease(
        lease.token(),
        lease.validUntil(),
        lease.armedUntil(),
        lease.round(),
        lease.acks().stream().sorted(Comparator.comparing(Voter::node)).toList(),
        List.of(),
        lease.nextRound(),
        lease.dead(),
        Delegation.NONE);
  }

  private static Facts facts(Facts facts) {
    return new Facts(
        facts.observed(),
        MonotonicTime.ZERO,
        0,
        Optional.empty(),
        Optional.empty(),
        Progress.NONE,
        Optional.empty(),
        Optional.empty(),
        facts.promoted(),
        facts.sync(),
        Optional.empty(),
        Optional.empty());
  }

  private static AgentState.Work work(AgentState.Work work) {
    return new AgentState.Work(
        0,
        work.running()
            .map(running ->
                new AgentState.Running(1, running.job(), running.revision(), MonotonicTime.ZERO)),
        work.cancelled(),
        work.fencing(),
        MonotonicTime.ZERO,
        0,
        Optional.empty(),
        work.promoting());
  }

  private static GuardState guard(GuardState state) {
    RunningOperations work = state.work();
    return new GuardState(
        state.session(),
        state.daemon(),
        state.obeyed(),
        state.rights(),
        state.server(),
        new RunningOperations(
            work.starting(), work.promoting(), work.kills(), false, MonotonicTime.ZERO, 0),
        state.paused(),
        state.vip(),
        state.watchdog(),
        Optional.empty());
  }
}
