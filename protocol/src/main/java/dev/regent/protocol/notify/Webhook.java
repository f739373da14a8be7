package dev.regent.protocol.notify;

import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.text.Limit;
import java.util.Optional;

/**
 * An address that receives notifications.
 *
 * @param url a secret, which no status, history or log shows
 * @param signature in a secured cluster, a data node's proof that an administrator added this
 *     webhook
 */
public record Webhook(
    @Limit(bytes = Limit.CODE_BYTES) String name,
    Kind kind,
    @Limit(bytes = MAX_URL) String url,
    Optional<String> signature) {
  public static final int MAX_URL = 2000;

  /** The format that the webhook's receiver expects. */
  public enum Kind {
    JSON,
    SLACK,
    ALERTMANAGER,
    /** A request every minute while a primary serves, and no other messages. */
    HEARTBEAT
  }

  public String signedText(DatabaseName database) {
    return String.join("\n", "regent-webhook-1", database.name(), name, kind.name(), url);
  }

  public Webhook signed(String value) {
    return new Webhook(name, kind, url, Optional.of(value));
  }

  @Override
  public String toString() {
    return "Webhook[%s]".formatted(name);
  }
}
