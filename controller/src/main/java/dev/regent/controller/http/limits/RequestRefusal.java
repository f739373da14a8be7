package dev.regent.controller.http.limits;

import akka.http.javadsl.model.HttpRequest;
import java.util.Optional;

/** A reason for which {@link RequestFilter} does not pass a request on. */
public enum RequestRefusal {
  MALFORMED(400, "the request is not valid HTTP/1.0 or HTTP/1.1"),
  LONG_URL(414, "a URL may have at most 2048 characters, and its path at most 32 slashes"),
  LONG_HEAD(431, "the request's headers are larger than 64 KiB; send fewer or smaller cookies"),
  LONG_HEADER(
      431,
      "the headers that Regent reads, such as Host and Connection, may have 3 KiB and 24 items"
          + " together");

  /**
   * The header that marks a substitute request, which the filter passes to Akka in place of a
   * refused one. No client can send this header, because the filter drops it.
   */
  private static final String HEADER = "Regent-Refusal";

  private final int status;
  private final String message;

  RequestRefusal(int status, String message) {
    this.status = status;
    this.message = message;
  }

  public int status() {
    return status;
  }

  public String message() {
    return message;
  }

  /**
   * Returns the substitute request for this refusal. Akka handles it like any other request, so the
   * error response is sent after the responses to the connection's earlier requests. The substitute
   * uses HTTP/1.0, so Akka then closes the connection.
   */
  String request() {
    return "GET / HTTP/1.0\r\n%s: %s\r\n\r\n".formatted(HEADER, name());
  }

  /**
   * Returns the refusal that {@code request} carries if it is a substitute request, and otherwise
   * nothing.
   */
  public static Optional<RequestRefusal> of(HttpRequest request) {
    return request.getHeader(HEADER).map(header -> valueOf(header.value()));
  }

  /** Thrown when a request is refused. No further request of that connection is read. */
  static final class Raised extends Exception {
    private static final long serialVersionUID = 1L;

    private final RequestRefusal refusal;

    Raised(RequestRefusal refusal) {
      super(refusal.message, null, false, false);
      this.refusal = refusal;
    }

    RequestRefusal refusal() {
      return refusal;
    }
  }
}
