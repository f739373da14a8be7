package dev.regent.agent.guard.wire;

import dev.regent.agent.guard.core.GuardCommand;
import dev.regent.agent.guard.core.HealthNotice;
import dev.regent.protocol.Endpoint;

/** A message from a daemon to its guard. */
public sealed interface ToGuard {
  /**
   * The first message on a connection, with which a daemon takes the guard over.
   *
   * @param knowsKeepers false if the daemon is of an older release, whose voter would not notice
   *     that a keeper has extended its lease grant (G8)
   * @param sharesPort false if the daemon's release cannot listen on the HTTP port while its guard
   *     does (G9)
   */
  record Hello(int version, boolean knowsKeepers, boolean sharesPort) implements ToGuard {}

  /**
   * Asks the guard to run the keeper at this UDP endpoint (G1).
   *
   * @param permits the path of the file through which the voter shares its permit with the keeper
   */
  record Keep(long request, String permits, Endpoint endpoint) implements ToGuard {}

  /**
   * Tells the guard which HTTP health checks succeed, so that the guard can answer them if the
   * daemon dies or freezes (G9).
   */
  record Health(long request, HealthNotice notice) implements ToGuard {}

  /** A command, with a request number that the answer repeats. */
  record Ask(long request, GuardCommand command) implements ToGuard {}

  /** A request of a type ({@code verb}) that only a newer release knows. The guard refuses it. */
  record Unknown(long request, int verb) implements ToGuard {}
}
