package dev.regent.agent.service.trust;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.regent.config.settings.NodeSettings;
import dev.regent.config.trust.TrustList;
import dev.regent.controller.http.security.NodeAction;
import dev.regent.controller.tls.MemberTls;
import dev.regent.protocol.KeyDigest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/**
 * Sends one request (a {@link NodeAction}) to another daemon's HTTPS port. The duration of the
 * whole call and the size of the response are limited.
 */
record NodeClient(NodeSettings node, SSLSocketFactory sockets) {
  private static final int CONNECT_MILLIS = 1_000;
  private static final int CALL_MILLIS = 5_000;
  private static final int MAX_BYTES = 2 * TrustList.MAX_CHARACTERS;

  /** The response size that is accepted from any server. */
  static final int SMALL_BYTES = 32 * 1024;

  /**
   * The response size that is accepted from a server with an unknown key. To limit the memory in
   * use, only one call at a time may read that much: the one that holds the {@link
   * LargeAnswerTurn}.
   */
  static final int STRANGER_BYTES = TrustList.MAX_CHARACTERS;

  private static final Pattern HEAD = Pattern.compile("(?s)HTTP/1\\.. (\\d{3}) .*?\r\n\r\n");

  /** The response, and the key of the server that gave it. */
  record Response(int status, String body, KeyDigest key) {}

  /** Calls a node through sockets that accept only its key. */
  Optional<Response> post(NodeAction action, Function<KeyDigest, String> body) throws IOException {
    return post(action, body, _ -> true, new LargeAnswerTurn());
  }

  /**
   * Returns the response, or nothing if the node accepts no connection.
   *
   * @param body gives the request's body for the key that the server has presented
   * @param isGenuine whether a key belongs to the called node, which may then send a larger
   *     response
   * @param turn the permission to read a large response from a server with an unknown key, which
   *     this call takes if it needs to. The caller must not close it before it has parsed the
   *     response.
   */
  Optional<Response> post(
      NodeAction action,
      Function<KeyDigest, String> body,
      Predicate<KeyDigest> isGenuine,
      LargeAnswerTurn turn)
      throws IOException {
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
      return Optional.of(read(socket.getInputStream(), key, isGenuine.test(key), turn));
    }
  }

  static Response read(InputStream in, KeyDigest key, boolean isGenuine, LargeAnswerTurn turn)
      throws IOException {
    byte[] start = in.readNBytes(SMALL_BYTES);
    Matcher head = HEAD.matcher(new String(start, ISO_8859_1));
    if (!head.lookingAt()) {
      throw new IOException("the server closed the connection without an answer");
    }
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    body.write(start, head.end(), start.length - head.end());
    if (start.length == SMALL_BYTES) {
      int limit = isGenuine ? MAX_BYTES : turn.take() ? STRANGER_BYTES : SMALL_BYTES;
      body.writeBytes(in.readNBytes(limit - SMALL_BYTES));
      if (in.read() >= 0) {
        throw new IOException("the server's answer is larger than %d KiB".formatted(limit / 1024));
      }
    }
    return new Response(Integer.parseInt(head.group(1)), body.toString(UTF_8), key);
  }

  private static void abort(Socket socket) {
    try {
      socket.close();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
