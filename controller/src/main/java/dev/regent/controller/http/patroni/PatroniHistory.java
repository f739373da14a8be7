package dev.regent.controller.http.patroni;

import dev.regent.controller.http.history.EntrySummary;
import dev.regent.protocol.state.Promotion;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The body of {@code GET /history}: one line for each timeline that ended, oldest first, with
 * Patroni's columns: timeline, LSN, reason, timestamp, new leader.
 */
public final class PatroniHistory {
  private PatroniHistory() {}

  /** The lines for {@code entries}, which are ordered newest first. */
  public static List<List<Object>> of(Stream<EntrySummary> entries) {
    List<Change> changes = new ArrayList<>();
    entries.forEachOrdered(entry -> {
      if (!changes.isEmpty()) {
        changes.getLast().precededBy(entry);
      }
      if (entry.view().event().equals("promoted")) {
        changes.add(new Change(entry));
      }
    });
    return changes.reversed().stream().flatMap(change -> change.line().stream()).toList();
  }

  /**
   * A promotion. Its reason, and the timeline that it ended, are filled in from the entries before
   * it.
   */
  private static final class Change {
    private static final List<String> CAUSES =
        List.of("primary-revoked", "restart-planned", "restore-switch-started");

    private final EntrySummary promoted;
    private Optional<Promotion> ended = Optional.empty();
    private Optional<String> reason = Optional.empty();

    Change(EntrySummary promoted) {
      this.promoted = promoted;
    }

    void precededBy(EntrySummary entry) {
      if (entry.revision().equals(promoted.previous())) {
        ended = entry.lastPromoted();
      }
      if (reason.isEmpty() && CAUSES.contains(entry.view().event())) {
        reason = Optional.of(entry.view().why());
      }
    }

    /** Returns the history line, or nothing for the first promotion, which ended no timeline. */
    Optional<List<Object>> line() {
      Promotion begun = promoted.lastPromoted().orElseThrow();
      return ended.map(before ->
          List.of(
              before.timeline().number(),
              begun.endOfRecovery().value(),
              reason.orElse(""),
              promoted.view().at(),
              begun.node().name()));
    }
  }
}
