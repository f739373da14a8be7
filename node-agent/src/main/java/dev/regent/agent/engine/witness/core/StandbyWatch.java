package dev.regent.agent.engine.witness.core;

import dev.regent.protocol.Lsn;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.message.WitnessOrder;
import dev.regent.protocol.witness.RelayReport;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * Tracks the standbys' flush positions on the primary, to notice sooner than the agents' reports do
 * that the synchronous standbys are silent (N2). They are silent if none is connected, or if none
 * has confirmed anything for {@link #SILENCE} while WAL was waiting.
 *
 * @param confirmed the highest flush position among the data nodes in the synchronous set
 * @param waitingSince the time since which the primary has had WAL beyond {@code confirmed} without
 *     {@code confirmed} advancing
 * @param troubledAt when the synchronous standbys were last silent, or the synchronous set last had
 *     no data node
 * @param needed the position before which no standby needs WAL from the witness (N9)
 */
public record StandbyWatch(
    Lsn confirmed,
    Optional<MonotonicTime> waitingSince,
    MonotonicTime troubledAt,
    RelayReport.Standbys state,
    Lsn needed) {
  /** How often the positions are read while WAL is waiting. */
  public static final Duration INTERVAL = Duration.ofMillis(100);

  private static final Duration SILENCE = Duration.ofMillis(200);
  private static final Duration STEADINESS = Duration.ofSeconds(10);

  public static StandbyWatch since(MonotonicTime now) {
    return new StandbyWatch(
        Lsn.ZERO, Optional.empty(), now, RelayReport.Standbys.RECOVERING, Lsn.ZERO);
  }

  /**
   * Returns the state after a new reading of the flush positions of the primary and of each
   * connected standby.
   */
  public StandbyWatch seen(
      WitnessOrder order, Lsn written, Map<NodeId, Lsn> flushed, MonotonicTime now) {
    Lsn best =
        order.synchronous().stream()
            .map(node -> flushed.getOrDefault(node, Lsn.ZERO))
            .reduce(Lsn.ZERO, Lsn::max);
    Lsn least =
        order.keptFor().stream()
            .map(node -> flushed.getOrDefault(node, Lsn.ZERO))
            .min(Lsn::compareTo)
            .orElse(Lsn.ZERO);
    if (order.synchronous().isEmpty()) {
      return new StandbyWatch(best, Optional.empty(), now, RelayReport.Standbys.RECOVERING, least);
    }
    Optional<MonotonicTime> waiting =
        best.isAtLeast(written)
            ? Optional.empty()
            : Optional.of(waitingSince.filter(_ -> confirmed.isAtLeast(best)).orElse(now));
    if (best.equals(Lsn.ZERO)
        || waiting.filter(since -> now.since(since).compareTo(SILENCE) >= 0).isPresent()) {
      return new StandbyWatch(best, waiting, now, RelayReport.Standbys.SILENT, least);
    }
    boolean isSteady = now.since(troubledAt).compareTo(STEADINESS) >= 0;
    return new StandbyWatch(
        best,
        waiting,
        troubledAt,
        isSteady ? RelayReport.Standbys.STEADY : RelayReport.Standbys.RECOVERING,
        least);
  }
}
