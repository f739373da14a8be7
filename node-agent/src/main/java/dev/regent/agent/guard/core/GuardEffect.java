package dev.regent.agent.guard.core;

import dev.regent.protocol.Round;
import dev.regent.protocol.Token;
import dev.regent.protocol.permit.Permit;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * An action for the guard process to perform. Effects are started in order. {@link Reply}, {@link
 * Welcome}, {@link ClosePipe}, {@link ReportGone} and {@link SendRound} end at once. All others
 * take time. They must not delay the guard's next decision, and each reports its end as a {@link
 * GuardInput}.
 */
public sealed interface GuardEffect {
  /** Answers a command. The answer is dropped if its connection has closed. */
  record Reply(RequestId asker, Answer answer) implements GuardEffect {}

  /**
   * Sends a new daemon the {@link GuardState} that results from the input that caused this effect.
   */
  record Welcome(long connection) implements GuardEffect {}

  /** Closes the connection of an older daemon. */
  record ClosePipe(long connection) implements GuardEffect {}

  /** Tells the daemon that its PostgreSQL server has exited. */
  record ReportGone(long connection) implements GuardEffect {}

  /** Sends each keeper a datagram that asks it to extend its voter's grant (G4). */
  record SendRound(Round round, List<Permit> permits) implements GuardEffect {}

  /**
   * Kills every process of the data directory.
   *
   * @param spare a postmaster to leave running with its children, because this guard started it and
   *     it is in recovery. Otherwise a fenced node could never run as a standby again (trace T29 in
   *     docs/internals/safety.md).
   */
  record KillAll(KillMode manner, Optional<Long> spare, Optional<RequestId> asker)
      implements GuardEffect {}

  /** Starts a server, if {@code standby.signal} exists and the directory has no process left. */
  record StartPostgres(RequestId asker, Launch launch) implements GuardEffect {}

  /**
   * Promotes the server, if {@link GuardRules#mayPromote} still allows it at the moment of the
   * signal. The guard may have been frozen past its deadline since it decided to promote (trace T7
   * in docs/internals/safety.md).
   */
  record SignalPromote(RequestId asker, Token token, long pid) implements GuardEffect {}

  /**
   * Stores on disk whether the node is paused. If {@code arm} is present, the daemon is ending the
   * pause by arming the guard, which is armed only after that write.
   */
  record Store(RequestId asker, boolean paused, Optional<Armed> arm) implements GuardEffect {}

  /**
   * Finds the processes of the data directory, and checks for {@code standby.signal}.
   *
   * @param epoch a counter of the guard's changes of state. It is returned with the result, so that
   *     the guard can ignore a scan that a later change has made obsolete.
   */
  record Scan(long epoch) implements GuardEffect {}

  /** A change to the VIP. */
  sealed interface VipChange extends GuardEffect {}

  /**
   * Adds or refreshes the VIP. {@link GuardRules#mayHoldVip} must allow that both before and after
   * the address is added.
   *
   * @param lifetime in whole seconds, or zero for no limit
   */
  record AddVip(RequestId asker, Token token, Duration lifetime) implements VipChange {}

  /** Removes the VIP. */
  record DropVip(Optional<RequestId> asker) implements VipChange {}

  /**
   * Removes the lifetime from an existing VIP, because nothing refreshes it during a pause (H6).
   */
  record KeepVip() implements VipChange {}

  /** An operation on the kernel watchdog (H4). It ends with a {@link GuardInput.WatchdogEnd}. */
  sealed interface WatchdogChange extends GuardEffect {}

  /**
   * Feeds the watchdog, if {@link GuardRules#mayFeed} still allows it. If the device is not open,
   * it is opened and its timeout is set first.
   *
   * @param token the token that was armed when this was decided
   */
  record FeedWatchdog(Token token) implements WatchdogChange {}

  /** Stops the watchdog and closes its device. */
  record RestWatchdog() implements WatchdogChange {}
}
