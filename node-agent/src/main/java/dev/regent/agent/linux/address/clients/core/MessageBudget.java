package dev.regent.agent.linux.address.clients.core;

import dev.regent.protocol.MonotonicTime;
import java.time.Duration;

/**
 * Limits the rate of the messages in which the node that has a virtual address tells the other data
 * nodes about new client connections. Below the limit, each connection is reported at once. Above
 * it, the connections of one {@link #INTERVAL} share a message.
 *
 * @param spentUntil the time until which the budget is used up. Each message moves this time one
 *     interval further, and the next message must wait while this time is more than {@link #BURST}
 *     in the future.
 */
public record MessageBudget(MonotonicTime spentUntil) {
  public static final Duration INTERVAL = Duration.ofMillis(10);

  private static final Duration BURST = INTERVAL.multipliedBy(10);

  /** Accounts for one message. */
  public MessageBudget spend(MonotonicTime now) {
    return new MessageBudget(MonotonicTime.max(spentUntil, now).plus(INTERVAL));
  }

  /** Returns how long the next message must wait. */
  public Duration pause(MonotonicTime now) {
    return MonotonicTime.max(spentUntil.minus(BURST), now).since(now);
  }
}
