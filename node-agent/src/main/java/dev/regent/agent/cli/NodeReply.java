package dev.regent.agent.cli;

import java.net.URI;

/** What came of asking one node. */
sealed interface NodeReply {
  /** Who was asked. */
  URI node();

  /** It answered, in whatever way. */
  record Answered(URI node, int code, String body) implements NodeReply {
    private static final int MAX_QUOTED = 200;

    /** Returns the message of an error response, or the start of any other response. */
    String message() {
      return Json.parse(body)
          .flatMap(json -> json.text("message"))
          .orElseGet(
              () -> body.length() > MAX_QUOTED ? body.substring(0, MAX_QUOTED) + "..." : body);
    }

    /** The fault is in what was asked, so nothing was done. */
    boolean isRefused() {
      return code >= 400 && code < 500;
    }

    /** The name of an error. */
    String error() {
      return Json.parse(body).flatMap(json -> json.text("error")).orElse("");
    }
  }

  /** Nothing reached it, so nothing was done. */
  record Unreachable(URI node, String why) implements NodeReply {}

  /** It was asked but did not answer: what was asked may have been done. */
  record Silent(URI node, String why) implements NodeReply {}
}
