package dev.regent.controller.actor.metrics;

import dev.regent.protocol.Revision;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.event.RevokeReason;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.state.Phase;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Counts the changes of one database's primary as this node accepts their ledger entries. Like
 * every Prometheus counter, it starts at zero with the daemon. Any thread may use it.
 */
public final class ChangeCounts {
  private final Map<RevokeReason, Long> revoked = new EnumMap<>(RevokeReason.class);
  private final Map<String, Stay> stays = new TreeMap<>();
  private Revision last = Revision.NONE;

  /**
   * The phase of the last entry, or an empty text if that phase is not timed. The field {@code
   * since} says when the phase began.
   */
  private String phase = "";

  private Instant since = Instant.EPOCH;

  /**
   * How often a phase has ended, and its total duration.
   *
   * @param total measured by the leaders' wall clocks, which may have been adjusted meanwhile
   */
  public record Stay(long count, Duration total) {
    private Stay and(Duration more) {
      return new Stay(count + 1, total.plus(more.isNegative() ? Duration.ZERO : more));
    }
  }

  /** The number of revocations for each reason, and the time spent in each phase of a change. */
  public record Counted(Map<RevokeReason, Long> revoked, Map<String, Stay> stays) {}

  /**
   * Starts every counter at zero, because Prometheus sees no increase in a series that was absent.
   */
  public ChangeCounts() {
    for (RevokeReason reason : RevokeReason.values()) {
      revoked.put(reason, 0L);
    }
    for (String name : List.of("switching-over", "revoked", "granted")) {
      stays.put(name, new Stay(0, Duration.ZERO));
    }
  }

  /**
   * Counts {@code entry} if it is new. A revocation in the first entry that is observed is not
   * counted, because that entry dates from before the daemon started.
   */
  public synchronized void observe(Entry entry) {
    if (!entry.revision().isAbove(last)) {
      return;
    }
    if (!last.equals(Revision.NONE) && entry.event() instanceof LedgerEvent.PrimaryRevoked event) {
      revoked.merge(event.reason(), 1L, Long::sum);
    }
    last = entry.revision();
    String entered = name(entry.state().phase());
    if (!entered.equals(phase)) {
      stays.computeIfPresent(phase, (_, stay) -> stay.and(Duration.between(since, entry.at())));
      phase = entered;
      since = entry.at();
    }
  }

  /** Returns the counts so far. */
  public synchronized Counted counted() {
    return new Counted(new EnumMap<>(revoked), new TreeMap<>(stays));
  }

  private static String name(Phase phase) {
    return switch (phase) {
      case Phase.SwitchingOver _ -> "switching-over";
      case Phase.Revoked _ -> "revoked";
      case Phase.Granted _ -> "granted";
      case Phase _ -> "";
    };
  }
}
