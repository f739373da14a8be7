package dev.regent.agent.cli.client;

import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Keeps at most one unused connection to each node for reuse, until {@link #close} is called. */
final class IdleConnections implements AutoCloseable {
  private final Map<URI, Connection> idle = new HashMap<>();
  private boolean isOpen;

  /**
   * A connection to a node.
   *
   * @param socket carries the requests; without TLS, it is the same as {@code plain}
   */
  record Connection(Socket plain, Socket socket) {
    /** Closes the plain socket, because a TLS socket would wait for a node that may be frozen. */
    void close() {
      try {
        plain.close();
      } catch (IOException unusable) {
        // The socket is released in any case, and nothing was left to send.
      }
    }
  }

  IdleConnections(boolean isOpen) {
    this.isOpen = isOpen;
  }

  synchronized boolean isOpen() {
    return isOpen;
  }

  synchronized Optional<Connection> take(URI node) {
    return Optional.ofNullable(idle.remove(node));
  }

  /** Keeps the connection, or closes it if it is not needed. */
  synchronized void offer(URI node, Connection connection) {
    if (!isOpen || idle.putIfAbsent(node, connection) != null) {
      connection.close();
    }
  }

  @Override
  public synchronized void close() {
    isOpen = false;
    idle.values().forEach(Connection::close);
    idle.clear();
  }
}
