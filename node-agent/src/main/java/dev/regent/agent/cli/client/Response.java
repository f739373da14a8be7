package dev.regent.agent.cli.client;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * A node's HTTP response.
 *
 * @param hasAnnouncedLength whether the body has exactly the length that the header gives
 */
record Response(int code, String body, boolean hasAnnouncedLength) {
  /** Several times the largest response of a node, and small enough for the command's heap. */
  static final int MAX_RESPONSE_MB = 4;

  private static final int MAX_HEADER_BYTES = 64 * 1024;
  private static final String LENGTH = "content-length:";
  private static final String NOT_HTTP = "the response is not HTTP";

  private record Header(int code, int size, OptionalInt bodyLength) {
    boolean lacksBytes(int received) {
      return received - size < bodyLength.orElse(0);
    }
  }

  /**
   * Reads to the end of the connection, or to the announced length if the connection may stay open.
   *
   * @throws ProtocolException if the response is too large, too slow or not HTTP
   * @throws EOFException if the connection ends before the response does
   */
  static Response read(InputStream in, boolean keepAlive, Duration limit) throws IOException {
    long deadline = System.nanoTime() + limit.toNanos();
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    byte[] buffer = new byte[8192];
    Optional<Header> header = Optional.empty();
    for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
      if (all.size() + count > MAX_RESPONSE_MB << 20) {
        throw new ProtocolException(
            "the response exceeds the limit of %d MB".formatted(MAX_RESPONSE_MB));
      }
      if (System.nanoTime() - deadline > 0) {
        throw new ProtocolException("the response arrives too slowly");
      }
      all.write(buffer, 0, count);
      if (header.isEmpty() && all.size() - count < MAX_HEADER_BYTES) {
        // ISO-8859-1 has one character for each byte, so positions in the text are also byte
        // offsets.
        header = header(all.toString(StandardCharsets.ISO_8859_1));
      }
      if (keepAlive
          && header.isPresent()
          && header.get().bodyLength().isPresent()
          && !header.get().lacksBytes(all.size())) {
        break;
      }
    }
    if (header.isEmpty()) {
      throw new EOFException(all.size() == 0 ? "the node closed the connection" : NOT_HTTP);
    }
    return of(header.get(), all.toByteArray());
  }

  private static Response of(Header header, byte[] bytes) throws EOFException {
    if (header.lacksBytes(bytes.length)) {
      throw new EOFException("the response is incomplete");
    }
    int length = bytes.length - header.size();
    return new Response(
        header.code(),
        new String(bytes, header.size(), length, StandardCharsets.UTF_8),
        header.bodyLength().equals(OptionalInt.of(length)));
  }

  /** Returns nothing while the header is incomplete. */
  private static Optional<Header> header(String received) throws ProtocolException {
    int end = received.indexOf("\r\n\r\n");
    if (end < 0) {
      return Optional.empty();
    }
    String[] lines = received.substring(0, end).split("\r\n", -1);
    String[] status = lines[0].split(" ", 3);
    if (end > MAX_HEADER_BYTES
        || !status[0].startsWith("HTTP/1.")
        || status.length < 2
        || !status[1].matches("[1-5][0-9]{2}")) {
      throw new ProtocolException(NOT_HTTP);
    }
    return Optional.of(new Header(Integer.parseInt(status[1]), end + 4, bodyLength(lines)));
  }

  private static OptionalInt bodyLength(String... lines) {
    for (String line : lines) {
      if (line.toLowerCase(Locale.ROOT).startsWith(LENGTH)) {
        String length = line.substring(LENGTH.length()).strip();
        if (length.matches("[0-9]{1,9}")) {
          return OptionalInt.of(Integer.parseInt(length));
        }
      }
    }
    return OptionalInt.empty();
  }
}
