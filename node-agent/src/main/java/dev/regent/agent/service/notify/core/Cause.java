package dev.regent.agent.service.notify.core;

import java.time.Duration;

/**
 * The cause of a problem.
 *
 * @param name tells unplanned causes apart, because only repetitions of the same cause count as
 *     flapping
 * @param planned whether an operator caused the problem, in which case it never counts as flapping
 * @param patience how long the problem must last before it is announced
 */
public record Cause(String name, boolean planned, Duration patience) {
  /**
   * How long a fault must last before it is announced, and how long a problem must at least be gone
   * before its end is announced. A brief disturbance therefore causes no messages.
   */
  static final Duration STEADY = Duration.ofSeconds(3);

  public static final Cause FAULT = fault("");

  static Cause fault(String name) {
    return new Cause(name, false, STEADY);
  }

  static Cause planned(Duration patience) {
    return new Cause("", true, patience);
  }
}
