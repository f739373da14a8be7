package dev.regent.agent.service.health;

import dev.regent.agent.linux.process.Failure;
import dev.regent.protocol.Endpoint;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * Finds out why a postmaster drops new connections. One that cannot fork sends its error at once,
 * in an old format that the JDBC driver reports only as a failed connection.
 */
final class PostmasterRefusal {
  private static final int LIMIT_MILLIS = 300;
  private static final int MOST_BYTES = 200;

  private PostmasterRefusal() {}

  /**
   * Returns why the postmaster refuses a connection, or empty if it accepts the connection without
   * an error.
   */
  static Optional<String> of(Endpoint server) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(server.host(), server.port()), LIMIT_MILLIS);
      socket.setSoTimeout(LIMIT_MILLIS);
      return error(socket.getInputStream());
    } catch (IOException failed) {
      return Optional.of("cannot connect to %s (%s)".formatted(server, Failure.describe(failed)));
    }
  }

  private static Optional<String> error(InputStream reply) {
    try {
      return reply.read() == 'E'
          ? Optional.of(new String(reply.readNBytes(MOST_BYTES), StandardCharsets.UTF_8).trim())
          : Optional.empty();
    } catch (IOException _) {
      // A new backend says nothing until the client has spoken.
      return Optional.empty();
    }
  }
}
