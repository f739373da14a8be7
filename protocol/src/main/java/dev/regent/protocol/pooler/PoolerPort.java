package dev.regent.protocol.pooler;

import java.util.Locale;

/** The three ports of a pooler. Each is served by a PgBouncer process of its own. */
public enum PoolerPort {
  /** Transaction pooling, to the primary. */
  TRANSACTION,

  /** Session pooling, to the primary. */
  SESSION,

  /** Transaction pooling, to a standby that is not lagging, or else to the primary. */
  READ;

  /** Returns the name in the API and in systemd's units. */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
