package dev.regent.controller.http.limits;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import akka.util.ByteString;
import dev.regent.controller.http.limits.RequestRefusal.Raised;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Rewrites the requests of one connection before Akka HTTP parses them, so that each takes a small,
 * known amount of memory.
 *
 * <p>Akka's own limits are not enough. It has none for the total size of the request line and
 * headers, does not count repeated {@code Connection} headers, buffers a chunk's size line without
 * limit, and parses all pipelined requests of a read at once.
 */
final class RequestFilter {
  private RequestHead head = new RequestHead();
  private Optional<RequestBody> body = Optional.empty();
  private boolean hasRefused;
  private long droppedBytes;

  /**
   * Returns whether so much input has been dropped since a refusal that the connection should be
   * closed. It is not closed at once, because closing a connection with unread input resets it, and
   * the client could then lose the error response. The rest of a request that is only slightly too
   * large is therefore read and dropped first.
   */
  boolean hasEnded() {
    return droppedBytes > RequestHead.MAX_BYTES / 2;
  }

  /**
   * Consumes input, and returns the next piece for Akka, or no bytes when the input is used up. No
   * piece belongs to two requests. After a refusal, all input is dropped.
   */
  ByteString next(ByteBuffer input) {
    ByteString start = ByteString.emptyByteString();
    try {
      while (!hasRefused && body.isEmpty() && input.hasRemaining()) {
        if (head.add((char) Byte.toUnsignedInt(input.get()))) {
          start = ByteString.fromString(head.text(), ISO_8859_1);
          body = Optional.of(new RequestBody(head));
          head = new RequestHead();
        }
      }
      if (hasRefused || body.isEmpty()) {
        droppedBytes += input.remaining();
        return start;
      }
      ByteString piece = body.get().read(input);
      body = body.filter(one -> !one.isComplete());
      return start.concat(piece).compact();
    } catch (Raised raised) {
      hasRefused = true;
      return body.isPresent() && start.isEmpty()
          ? RequestBody.BROKEN
          : ByteString.fromString(raised.refusal().request());
    }
  }
}
