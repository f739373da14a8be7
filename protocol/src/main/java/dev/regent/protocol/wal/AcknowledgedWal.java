package dev.regent.protocol.wal;

import dev.regent.protocol.FormationId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What one node knows of the acknowledged WAL: the furthest position on each recent timeline. The
 * newest one decides which node may become the primary (A1). The older ones keep this node from
 * giving up acknowledged WAL that a later primary lacks (A2).
 *
 * @param formation the ledger to which the positions belong. Fencing tokens of different ledgers
 *     cannot be compared.
 * @param positions the positions, the newest first
 */
public record AcknowledgedWal(FormationId formation, List<AcknowledgedPosition> positions) {
  public static final AcknowledgedWal NONE = new AcknowledgedWal(new FormationId(""), List.of());

  /** The number of timelines that a node remembers. */
  public static final int TIMELINES = 30;

  public AcknowledgedWal {
    positions = List.copyOf(positions);
  }

  /** Returns the newest position, if it belongs to this ledger. */
  public Optional<AcknowledgedPosition> newest(FormationId ledger) {
    return positions.isEmpty() || !formation.equals(ledger)
        ? Optional.empty()
        : Optional.of(positions.getFirst());
  }

  /** Records a position, unless a later one on its timeline is known. */
  public AcknowledgedWal with(FormationId ledger, AcknowledgedPosition reached) {
    List<AcknowledgedPosition> known = formation.equals(ledger) ? positions : List.of();
    for (AcknowledgedPosition one : known) {
      if (one.timeline().equals(reached.timeline())
          && AcknowledgedPosition.ORDER.compare(one, reached) >= 0) {
        return this;
      }
    }
    List<AcknowledgedPosition> next = new ArrayList<>(known);
    next.removeIf(one -> one.timeline().equals(reached.timeline()));
    next.add(reached);
    next.sort(AcknowledgedPosition.ORDER.reversed());
    return new AcknowledgedWal(ledger, next.subList(0, Math.min(next.size(), TIMELINES)));
  }
}
