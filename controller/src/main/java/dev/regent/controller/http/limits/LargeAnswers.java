package dev.regent.controller.http.limits;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;

/**
 * Limits the memory for one port's responses to requests that need no credentials. The largest such
 * response is the metrics, which grow with the number of database clusters, and a response stays in
 * memory if its client does not read it.
 */
public final class LargeAnswers {
  static final int SMALL_BYTES = 4096;
  static final int MAX_BYTES = 1 << 20;

  /**
   * The number of connections that stay open however large their responses are, so that this many
   * monitoring systems can be served at once.
   */
  static final int MIN_CONNECTIONS = 4;

  private final SequencedMap<Runnable, Long> largest = new LinkedHashMap<>();
  private long total;

  /**
   * Counts a response, unless it is small. Each connection counts with its largest response until
   * it is closed. If the total is then too large, closes the connections whose last counted
   * response is the oldest.
   *
   * @param close ends the connection, and identifies it
   */
  public synchronized void add(Runnable close, long bytes) {
    if (bytes <= SMALL_BYTES) {
      return;
    }
    long size = Math.max(bytes, largest.getOrDefault(close, 0L));
    closed(close);
    largest.put(close, size);
    total += size;
    while (total > MAX_BYTES && largest.size() > MIN_CONNECTIONS) {
      Map.Entry<Runnable, Long> oldest = largest.firstEntry();
      closed(oldest.getKey());
      oldest.getKey().run();
    }
  }

  public synchronized void closed(Runnable close) {
    total -= largest.getOrDefault(close, 0L);
    largest.remove(close);
  }
}
