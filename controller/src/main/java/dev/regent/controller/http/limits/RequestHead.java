package dev.regent.controller.http.limits;

import dev.regent.controller.http.limits.RequestRefusal.Raised;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads a request line and its headers byte by byte, and keeps only the headers that Regent uses.
 * Cookies and whatever proxies add therefore take no memory.
 */
final class RequestHead {
  static final int MAX_BYTES = 64 * 1024;
  static final int MAX_URL_BYTES = 2048;
  static final int MAX_SLASHES = 32;
  static final int MAX_KEPT_BYTES = 3072;

  /**
   * The headers that Regent reads as text. Their lines are truncated at {@link #MAX_TEXT_BYTES},
   * which is longer than any valid one.
   */
  static final Set<String> TEXT =
      Set.of("authorization", "accept", "origin", "idempotency-key", "last-event-id");

  /**
   * The headers that Akka parses. The number of list items in their values is limited, because Akka
   * creates objects for each item.
   */
  static final Set<String> PARSED =
      Set.of("host", "connection", "content-type", "expect", "content-length", "transfer-encoding");

  private static final int MAX_LINE_BYTES = MAX_URL_BYTES + 32;
  private static final int MAX_NAME_BYTES = 32;
  private static final int MAX_TEXT_BYTES = 512;
  private static final int MAX_ITEMS = 24;
  private static final Pattern REQUEST_LINE =
      Pattern.compile("[A-Za-z-]{1,16} (([^ ?]*)[^ ]*) HTTP/[0-9]\\.[0-9]");
  private static final Pattern LENGTH = Pattern.compile("[0-9]{1,18}");

  private final StringBuilder kept = new StringBuilder();
  private Place place = Place.REQUEST_LINE;
  private String name = "";
  private int lineStart;
  private int bytes;
  private int keptBytes;
  private int items;
  private boolean afterReturn;
  private long length = -1;
  private boolean isChunked;

  private enum Place {
    REQUEST_LINE,
    NAME,
    KEPT_VALUE,
    DROPPED_VALUE
  }

  /** Takes the next byte, and returns whether it was the head's last one. */
  boolean add(char next) throws Raised {
    require(++bytes <= MAX_BYTES, RequestRefusal.LONG_HEAD);
    require(!afterReturn || next == '\n', RequestRefusal.MALFORMED);
    afterReturn = next == '\r';
    if (next == '\n') {
      return endLine();
    }
    if (!afterReturn) {
      switch (place) {
        case REQUEST_LINE -> addToRequestLine(next);
        case NAME -> addToName(next);
        case KEPT_VALUE -> addToValue(next);
        case DROPPED_VALUE -> {}
      }
    }
    return false;
  }

  private void addToRequestLine(char next) throws Raised {
    require(next >= ' ', RequestRefusal.MALFORMED);
    require(kept.length() < MAX_LINE_BYTES, RequestRefusal.LONG_URL);
    kept.append(next);
  }

  private void addToName(char next) throws Raised {
    require(next > ' ' && next <= '~', RequestRefusal.MALFORMED);
    if (next != ':' && kept.length() - lineStart < MAX_NAME_BYTES) {
      kept.append(next);
      return;
    }
    name = kept.substring(lineStart).toLowerCase(Locale.ROOT);
    if (TEXT.contains(name) || PARSED.contains(name)) {
      keptBytes += name.length();
      keep(next);
      place = Place.KEPT_VALUE;
    } else {
      kept.setLength(lineStart);
      place = Place.DROPPED_VALUE;
    }
  }

  /**
   * Adds a character to a header's value. Only printable ASCII and tabs are allowed, because Akka
   * would read a line end after a broken UTF-8 sequence as part of that sequence.
   */
  private void addToValue(char next) throws Raised {
    require(next == '\t' || (next >= ' ' && next <= '~'), RequestRefusal.MALFORMED);
    if (!TEXT.contains(name) || kept.length() - lineStart < MAX_TEXT_BYTES) {
      keep(next);
    }
  }

  private void keep(char next) throws Raised {
    if (place == Place.NAME || ((next == ',' || next == ';') && PARSED.contains(name))) {
      items++;
    }
    require(++keptBytes <= MAX_KEPT_BYTES && items <= MAX_ITEMS, RequestRefusal.LONG_HEADER);
    kept.append(next);
  }

  private boolean endLine() throws Raised {
    boolean isEmpty = kept.length() == lineStart;
    switch (place) {
      case REQUEST_LINE -> {
        if (isEmpty) {
          return false;
        }
        checkRequestLine();
      }
      case NAME -> {
        require(isEmpty, RequestRefusal.MALFORMED);
        kept.append("\r\n");
        return true;
      }
      case KEPT_VALUE -> noteBody(kept.substring(lineStart + name.length() + 1).strip());
      case DROPPED_VALUE -> {}
    }
    kept.append(isEmpty ? "" : "\r\n");
    lineStart = kept.length();
    place = Place.NAME;
    return false;
  }

  /**
   * Checks the request line's syntax and length. The number of slashes in the path is limited too,
   * because Akka creates four objects for each segment.
   */
  private void checkRequestLine() throws Raised {
    Matcher line = REQUEST_LINE.matcher(kept);
    require(line.matches(), RequestRefusal.MALFORMED);
    require(
        line.group(1).length() <= MAX_URL_BYTES
            && line.group(2).chars().filter(one -> one == '/').count() <= MAX_SLASHES,
        RequestRefusal.LONG_URL);
  }

  /**
   * Records the Content-Length or Transfer-Encoding. Only unambiguous forms are accepted, so that
   * this filter and Akka agree on where the body ends.
   */
  private void noteBody(String value) throws Raised {
    if (name.equals("content-length")) {
      require(!isChunked && LENGTH.matcher(value).matches(), RequestRefusal.MALFORMED);
      require(length < 0 || length == Long.parseLong(value), RequestRefusal.MALFORMED);
      length = Long.parseLong(value);
    } else if (name.equals("transfer-encoding")) {
      require(
          !isChunked && length < 0 && value.equalsIgnoreCase("chunked"), RequestRefusal.MALFORMED);
      isChunked = true;
    }
  }

  private static void require(boolean condition, RequestRefusal otherwise) throws Raised {
    if (!condition) {
      throw new Raised(otherwise);
    }
  }

  /** Returns the complete head without the dropped headers. */
  String text() {
    return kept.toString();
  }

  long contentLength() {
    return Math.max(0, length);
  }

  boolean isChunked() {
    return isChunked;
  }
}
