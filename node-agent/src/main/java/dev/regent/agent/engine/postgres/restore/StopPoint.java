package dev.regent.agent.engine.postgres.restore;

import dev.regent.protocol.Lsn;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/**
 * A recovery target in the form of PostgreSQL's settings. Every restore has one. With a target, a
 * server that runs out of WAL too early exits with an error, whereas without one it would end its
 * recovery as if it had succeeded.
 */
record StopPoint(String setting, String value, boolean isInclusive) {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss.SSSSSS'+00'", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  static StopPoint at(Instant time) {
    return new StopPoint("recovery_target_time", TIME.format(time), true);
  }

  static StopPoint named(String name) {
    return new StopPoint("recovery_target_name", name, true);
  }

  static StopPoint beforeTransaction(long xid) {
    return new StopPoint("recovery_target_xid", Integer.toUnsignedString((int) xid), false);
  }

  static StopPoint beforeRecord(Lsn start) {
    return new StopPoint("recovery_target_lsn", start.toString(), false);
  }

  static StopPoint afterRecord(Lsn start) {
    return new StopPoint("recovery_target_lsn", start.toString(), true);
  }
}
