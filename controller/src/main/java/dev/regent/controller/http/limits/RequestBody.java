package dev.regent.controller.http.limits;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import akka.util.ByteString;
import dev.regent.controller.http.limits.RequestRefusal.Raised;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads a request's body in pieces of one size, however small its packets and chunks are, because
 * Akka keeps several objects for each piece. The extensions and trailers of chunks are dropped.
 */
final class RequestBody {
  static final int PIECE_BYTES = 4096;

  /** An invalid chunk-size line, which makes Akka fail a chunked body and end the connection. */
  static final ByteString BROKEN = ByteString.fromString("?\r\n");

  private static final int MAX_LINE_BYTES = 512;
  private static final int MAX_TRAILERS = 64;
  private static final Pattern SIZE = Pattern.compile("([0-9a-fA-F]{1,8})[ \t]*(?:;.*)?");

  private final boolean isChunked;
  private final ByteArrayOutputStream piece = new ByteArrayOutputStream();
  private final StringBuilder line = new StringBuilder();
  private Place place;
  private long remaining;
  private int trailers;

  private enum Place {
    SIZE,
    DATA,
    AFTER_DATA,
    TRAILER,
    END
  }

  RequestBody(RequestHead head) {
    isChunked = head.isChunked();
    remaining = head.contentLength();
    place = isChunked ? Place.SIZE : remaining > 0 ? Place.DATA : Place.END;
  }

  /** Consumes input until a piece is complete, and returns that piece or else no bytes. */
  ByteString read(ByteBuffer input) throws Raised {
    while (input.hasRemaining() && !isComplete() && piece.size() < PIECE_BYTES) {
      if (place == Place.DATA) {
        readData(input);
      } else {
        addToLine((char) Byte.toUnsignedInt(input.get()));
      }
    }
    if (!isComplete() && piece.size() < PIECE_BYTES) {
      return ByteString.emptyByteString();
    }
    ByteString data = ByteString.fromArrayUnsafe(piece.toByteArray());
    piece.reset();
    return isChunked ? asChunk(data) : data;
  }

  boolean isComplete() {
    return place == Place.END;
  }

  private void readData(ByteBuffer input) {
    int room = Math.min(input.remaining(), PIECE_BYTES - piece.size());
    byte[] data = new byte[(int) Math.min(remaining, room)];
    input.get(data);
    piece.writeBytes(data);
    remaining -= data.length;
    if (remaining == 0) {
      place = isChunked ? Place.AFTER_DATA : Place.END;
    }
  }

  private void addToLine(char next) throws Raised {
    if (next != '\n') {
      require(line.append(next).length() <= MAX_LINE_BYTES);
      return;
    }
    String text = line.toString().stripTrailing();
    line.setLength(0);
    if (place == Place.SIZE) {
      Matcher size = SIZE.matcher(text);
      require(size.matches());
      remaining = Long.parseLong(size.group(1), 16);
      place = remaining > 0 ? Place.DATA : Place.TRAILER;
    } else if (place == Place.AFTER_DATA) {
      require(text.isEmpty());
      place = Place.SIZE;
    } else {
      require(trailers++ <= MAX_TRAILERS);
      place = text.isEmpty() ? Place.END : Place.TRAILER;
    }
  }

  private ByteString asChunk(ByteString data) {
    String chunk =
        data.isEmpty()
            ? ""
            : Integer.toHexString(data.size()) + "\r\n" + data.decodeString(ISO_8859_1) + "\r\n";
    return ByteString.fromString(chunk + (isComplete() ? "0\r\n\r\n" : ""), ISO_8859_1);
  }

  private static void require(boolean condition) throws Raised {
    if (!condition) {
      throw new Raised(RequestRefusal.MALFORMED);
    }
  }
}
