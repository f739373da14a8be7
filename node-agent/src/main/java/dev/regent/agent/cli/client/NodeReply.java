package dev.regent.agent.cli.client;

import java.net.URI;

/** What came of asking one node. */
public sealed interface NodeReply {
  /** Who was asked. */
  URI node();

  /** It answered, in whatever way. */
  record Answered(URI node, int code, String body) implements NodeReply {
    private static final int MAX_QUOTED = 200;

    /** Returns the message of an error response, or the start of any other response. */
    public String message() {
      return JsonObject.parse(body)
          .flatMap(json -> json.text("message"))
          .orElseGet(
              () -> body.length() > MAX_QUOTED ? body.substring(0, MAX_QUOTED) + "..." : body);
    }

    /** The fault is in what was asked, so nothing was done. */
    public boolean isRefused() {
      return code >= 400 && code < 500;
    }

    /** The name of an error. */
    public String error() {
      return JsonObject.parse(body).flatMap(json -> json.text("error")).orElse("");
    }
  }

  /** Nothing reached it, so nothing was done. */
  record Unreachable(URI node, String why) implements NodeReply {}

  /** It was asked but did not answer: what was asked may have been done. */
  record Silent(URI node, String why) implements NodeReply {}
}
