package dev.regent.agent.guard.process;

import dev.regent.agent.guard.core.HealthNotice.Passing;
import dev.regent.protocol.DatabaseName;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The HTTP responses with which a guard answers health checks while its daemon is down or frozen.
 */
final class HealthAnswers {
  private static final Pattern PASSING =
      Pattern.compile(
          "(?:GET|HEAD|OPTIONS) /(|pooler|primary|read-write|master|leader|health|readiness"
              + "|read-only(?:-sync|-synchronous|-quorum)?)/?(?:\\?(\\S*))? HTTP/1\\.[01]");

  private static final String PRIMARY = "{\"state\":\"running\",\"role\":\"primary\"}";
  private static final String UNKNOWN = "{\"state\":\"unknown\"}";

  /**
   * The response to a health check that fails, and to every request that is not a health check. Its
   * code "down" tells the regent command that nothing was done, so the command asks the next node.
   */
  private static final String DOWN =
      "{\"error\":\"down\",\"message\":\"this node's daemon is not answering, and its guard"
          + " answers only health checks; use another node\"}";

  private HealthAnswers() {}

  static String to(String requestLine, DatabaseName database, Passing passing) {
    Matcher request = PASSING.matcher(requestLine);
    boolean passes =
        request.matches()
            && (request.group(1).equals("pooler") ? passing.pooler() : passing.primary())
            && Stream.of(String.valueOf(request.group(2)).split("&"))
                .filter(parameter -> parameter.startsWith("database="))
                .allMatch("database=".concat(database.name())::equals);
    String content = passes ? (passing.primary() ? PRIMARY : UNKNOWN) : DOWN;
    String body = requestLine.startsWith("OPTIONS ") ? "" : content;
    return String.join(
        "\r\n",
        passes ? "HTTP/1.1 200 OK" : "HTTP/1.1 503 Service Unavailable",
        "Content-Type: application/json",
        "Content-Length: " + body.length(),
        "Connection: close",
        "",
        requestLine.startsWith("HEAD ") ? "" : body);
  }
}
