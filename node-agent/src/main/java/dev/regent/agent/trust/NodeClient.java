package dev.regent.agent.trust;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.regent.config.settings.NodeSettings;
import dev.regent.config.trust.TrustList;
import dev.regent.controller.http.security.NodeAction;
import dev.regent.controller.tls.MemberTls;
import dev.regent.protocol.KeyDigest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/** Sends one {@link NodeAction} to another daemon. The whole call is limited in time and size. */
record NodeClient(NodeSettings node, SSLSocketFactory sockets) {
  private static final int CONNECT_MILLIS = 1_000;
  private static final int CALL_MILLIS = 5_000;
  private static final int MAX_BYTES = 2 * TrustList.MAX_CHARACTERS;
  private static final Pattern RESPONSE =
      Pattern.compile("(?s)HTTP/1\\.. (\\d{3}) .*?\r\n\r\n(.*)");

  /** The response, and the key of the server that gave it. */
  record Response(int status, String body, KeyDigest key) {}

  /**
   * Returns the response, or nothing if the node accepts no connection.
   *
   * @param body gives the request's body for the key that the server has presented
   */
  Optional<Response> post(NodeAction action, Function<KeyDigest, String> body) throws IOException {
    try (Socket plain = new Socket()) {
      try {
        plain.connect(new InetSocketAddress(node.host(), node.httpsPort()), CONNECT_MILLIS);
      } catch (IOException down) {
        return Optional.empty();
      }
      plain.setTcpNoDelay(true);
      CompletableFuture.delayedExecutor(CALL_MILLIS, TimeUnit.MILLISECONDS)
          .execute(() -> abort(plain));
      SSLSocket socket =
          (SSLSocket) sockets.createSocket(plain, node.host(), node.httpsPort(), true);
      socket.startHandshake();
      KeyDigest key = MemberTls.shown(socket.getSession()).orElseThrow();
      String json = body.apply(key);
      String head =
          "POST %s HTTP/1.0\r\nContent-Type: application/json\r\nContent-Length: %s\r\n\r\n"
              .formatted(action.path(), json.getBytes(UTF_8).length);
      socket.getOutputStream().write((head + json).getBytes(UTF_8));
      Matcher response =
          RESPONSE.matcher(new String(socket.getInputStream().readNBytes(MAX_BYTES), UTF_8));
      if (!response.matches()) {
        throw new IOException(node.id() + " closed the connection without an answer");
      }
      return Optional.of(new Response(Integer.parseInt(response.group(1)), response.group(2), key));
    }
  }

  private static void abort(Socket socket) {
    try {
      socket.close();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
