package dev.regent.controller.http.history;

import dev.regent.controller.http.view.history.HistoryView;
import dev.regent.controller.http.view.history.HistoryViews;
import dev.regent.protocol.Revision;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.state.Promotion;
import dev.regent.protocol.state.Scheduled;
import java.util.List;
import java.util.Optional;

/**
 * The small part of a ledger entry that the history routes need.
 *
 * @param waiting the scheduled commands that had not been carried out as of this entry. Each is
 *     identified by the revision at which it was accepted.
 */
public record EntrySummary(
    Revision revision,
    Revision previous,
    HistoryView.EntryView view,
    Optional<Promotion> lastPromoted,
    List<Revision> waiting) {

  /** Summarizes {@code entry} without keeping a reference to its state. */
  public static EntrySummary of(Entry entry) {
    return new EntrySummary(
        entry.revision(),
        entry.previous(),
        HistoryViews.entry(entry),
        entry.state().lastPromoted(),
        entry.waiting().stream().map(Scheduled::operation).toList());
  }

  /** The approximate length of the entry in JSON, in bytes. */
  int size() {
    return 150 + view.why().length() + view.details().length();
  }
}
