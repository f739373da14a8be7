package dev.regent.protocol.wal;

import dev.regent.protocol.SystemId;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.Token;
import dev.regent.protocol.WalPosition;
import java.util.Comparator;

/**
 * A position that the acknowledged WAL has certainly reached (A1).
 *
 * @param token the fencing token of the primary that wrote the WAL
 * @param synchronous whether no failover may lose WAL before this position. In performance mode,
 *     the position lies {@code max-lag} before the end of the primary's WAL.
 */
public record AcknowledgedPosition(
    Token token, SystemId systemId, WalPosition position, boolean synchronous) {

  /** The order in which the positions were reached. */
  static final Comparator<AcknowledgedPosition> ORDER =
      Comparator.comparing(AcknowledgedPosition::token)
          .thenComparing(AcknowledgedPosition::position);

  public TimelineId timeline() {
    return position.timeline();
  }
}
