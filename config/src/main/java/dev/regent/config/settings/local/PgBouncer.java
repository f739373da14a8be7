package dev.regent.config.settings.local;

import dev.regent.config.settings.check.ValueFormats;
import dev.regent.protocol.Endpoint;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A PgBouncer in front of a server. Regent pauses it while the primary changes, so that its clients
 * wait.
 *
 * @param database PgBouncer's own name for the database; if empty, all databases that it serves
 */
public record PgBouncer(Endpoint endpoint, Optional<String> database) {
  public static final String ALLOWED = "HOST:PORT or HOST:PORT/DATABASE, as 10.0.0.21:6432";

  private static final Pattern FORM =
      Pattern.compile("([^:/]+|\\[[^/]+:[^/]+]):([0-9]{1,5})(?:/([A-Za-z0-9_.-]{1,63}))?");

  /** Parses {@code HOST:PORT} or {@code HOST:PORT/DATABASE}, and returns nothing for other text. */
  public static Optional<PgBouncer> parse(String text) {
    Matcher parts = FORM.matcher(text);
    if (!parts.matches() || !ValueFormats.isPort(Integer.parseInt(parts.group(2)))) {
      return Optional.empty();
    }
    return Optional.of(new Endpoint(parts.group(1), Integer.parseInt(parts.group(2))))
        .filter(endpoint -> ValueFormats.isHost(endpoint.host()))
        .map(endpoint -> new PgBouncer(endpoint, Optional.ofNullable(parts.group(3))));
  }
}
