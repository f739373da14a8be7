package dev.regent.controller.http.request;

import dev.regent.protocol.command.Command;
import dev.regent.protocol.notify.Notifications;
import dev.regent.protocol.notify.Webhook;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Reads the commands that change the webhooks. The error for an unusable URL does not repeat the
 * URL, which is a secret.
 */
final class WebhookBodies {
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][\\w.-]{0,39}");
  private static final int HIGHEST_PORT = 65_535;

  private WebhookBodies() {}

  static Command add(BodyFields fields) {
    String url = fields.parsed("url", Optional::of, "a string").orElse("");
    fields.require(
        isUsable(url),
        "the address must be one http:// or https:// URL of at most %d ASCII characters"
            .formatted(Webhook.MAX_URL));
    Webhook.Kind kind = fields.word("format", Webhook.Kind.class).orElse(Webhook.Kind.JSON);
    return new Command.Notify(
        new Notifications.Add(new Webhook(name(fields), kind, url, Optional.empty())), fields.by());
  }

  static Command remove(BodyFields fields) {
    return new Command.Notify(new Notifications.Remove(name(fields)), fields.by());
  }

  private static String name(BodyFields fields) {
    return fields.required("name", NAME, "a name of up to 40 letters, digits, dots and hyphens");
  }

  private static boolean isUsable(String url) {
    try {
      URI parsed = new URI(url);
      return url.length() <= Webhook.MAX_URL
          && url.matches("https?://[!-~]+")
          && parsed.getHost() != null
          && parsed.getPort() <= HIGHEST_PORT;
    } catch (URISyntaxException malformed) {
      return false;
    }
  }
}
