package dev.regent.agent.linux.address.clients.core;

import dev.regent.protocol.MonotonicTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The bare TCP ACKs that an address's new holder still has to send to the previous holder's clients
 * (E2).
 *
 * <p>If the previous holder has failed, nothing has closed its connections, and a client that is
 * waiting for a reply would wait until its own timeout. The client's kernel answers the ACK, and
 * the new holder's kernel, which does not know the connection, replies with a reset. The client can
 * then reconnect at once. The ACKs are sent in several rounds, each of which covers every
 * connection.
 *
 * @param round how many rounds have been sent
 * @param due the time of the next round
 */
public record Takeover(Connections clients, int round, MonotonicTime due) {
  /**
   * The pauses between rounds. A packet may be lost, and a client or its router may not have
   * learned the new hardware address yet. Linux answers only one such ACK on a connection in 500 ms
   * (net.ipv4.tcp_invalid_ratelimit), so an earlier repetition would be wasted.
   */
  private static final List<Duration> PAUSES =
      List.of(
          Duration.ofMillis(600),
          Duration.ofMillis(600),
          Duration.ofMillis(1200),
          Duration.ofSeconds(2),
          Duration.ofSeconds(6));

  /**
   * Returns the rounds for a node that has just received the address, or empty if no clients are
   * known.
   */
  public static Optional<Takeover> begin(KnownClients known, MonotonicTime now) {
    Connections clients = known.all();
    return clients.size() == 0 ? Optional.empty() : Optional.of(new Takeover(clients, 0, now));
  }

  /**
   * Returns the remaining rounds after one that ended at {@code now}, or empty if that was the
   * last.
   */
  public Optional<Takeover> afterRound(MonotonicTime now) {
    return round < PAUSES.size()
        ? Optional.of(new Takeover(clients, round + 1, now.plus(PAUSES.get(round))))
        : Optional.empty();
  }

  /**
   * Returns the TCP sequence number for this round's ACKs. A client must answer an ACK whose number
   * is outside of its receive window. If the number is inside the window, the client may stay
   * silent, or its kernel's limit on challenge ACKs may suppress the answer. The rounds therefore
   * alternate between two numbers that are too far apart for one window to contain both.
   */
  public int sequence() {
    return round % 2 == 0 ? 0 : Integer.MIN_VALUE;
  }
}
