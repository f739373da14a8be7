package dev.regent.controller.http;

import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/**
 * Tracks the connections of one port, so that slow clients, or clients with many connections,
 * cannot keep others out.
 *
 * <p>A new connection is always accepted. Above a limit, the oldest connection of the address that
 * has the most is closed instead.
 */
final class OpenConnections {
  /**
   * The most connections on one port. The limit is low because each connection takes its buffers
   * from a small heap.
   */
  static final int MOST = 128;

  static final int MOST_OF_AN_ADDRESS = 64;

  private final Map<InetAddress, Deque<Runnable>> open = new HashMap<>();
  private int count;

  /**
   * Registers a new connection, and closes an old one if a limit is exceeded. {@code close} ends
   * the new connection, and must not block.
   */
  synchronized void opened(InetAddress from, Runnable close) {
    Deque<Runnable> own = open.computeIfAbsent(from, _ -> new ArrayDeque<>());
    own.addLast(close);
    count++;
    if (own.size() > MOST_OF_AN_ADDRESS || count > MOST) {
      var most =
          open.entrySet().stream()
              .filter(one -> !one.getValue().getFirst().equals(close))
              .max(Comparator.comparingInt(one -> one.getValue().size()))
              .orElseThrow();
      Runnable oldest = most.getValue().getFirst();
      closed(most.getKey(), oldest);
      oldest.run();
    }
  }

  synchronized void closed(InetAddress from, Runnable close) {
    Deque<Runnable> own = open.get(from);
    if (own != null && own.remove(close)) {
      count--;
      if (own.isEmpty()) {
        open.remove(from);
      }
    }
  }
}
