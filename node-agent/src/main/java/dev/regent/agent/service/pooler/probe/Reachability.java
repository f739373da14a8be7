package dev.regent.agent.service.pooler.probe;

import dev.regent.protocol.Endpoint;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;

/** Finds out in the background whether a server accepts TCP connections. */
public final class Reachability {
  private static final Duration LIMIT = Duration.ofMillis(300);
  private static final Duration INTERVAL = Duration.ofMillis(100);
  private static final Duration VALIDITY = Duration.ofSeconds(1);

  private final Set<Endpoint> probing = ConcurrentHashMap.newKeySet();
  private final Map<Endpoint, Long> failedAt = new ConcurrentHashMap<>();

  /**
   * Returns whether the server is assumed to accept connections, which it is unless its last probe
   * failed within the past second. The call also starts another probe, and never waits.
   */
  public boolean answers(Endpoint server) {
    if (probing.add(server)) {
      Thread.startVirtualThread(() -> probe(server));
    }
    Long failed = failedAt.get(server);
    return failed == null || System.nanoTime() - failed > VALIDITY.toNanos();
  }

  private void probe(Endpoint server) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(server.host(), server.port()), (int) LIMIT.toMillis());
      failedAt.remove(server);
    } catch (IOException unreachable) {
      failedAt.put(server, System.nanoTime());
    } finally {
      LockSupport.parkNanos(INTERVAL.toNanos());
      probing.remove(server);
    }
  }
}
