package dev.regent.protocol.journal;

import dev.regent.protocol.IdempotencyKey;
import dev.regent.protocol.Revision;
import dev.regent.protocol.ServerSettings;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.state.Scheduled;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * One ledger entry: the event and the whole state after it (L2).
 *
 * @param previous the revision of the preceding entry. It lets a reader follow the history
 *     backward, and skip entries that were proposed but that a later leader did not continue from.
 * @param at when the entry was proposed. It is for display, and no decision depends on it.
 * @param turns for each of the newest terms, in order, the revision of the entry from which that
 *     term's leader continued the ledger (L3); empty in entries that were stored before this field
 *     existed
 * @param receipts the receipts of the newest commands that had an idempotency key, oldest first. An
 *     older release drops them.
 */
public record Entry(
    Revision revision,
    Revision previous,
    LedgerEvent event,
    DatabaseState state,
    Instant at,
    Optional<List<Revision>> turns,
    Optional<List<Receipt>> receipts) {
  /** The number of receipts that an entry keeps. */
  public static final int RECEIPTS = 16;

  /** Records that the command with this key became the entry with this revision. */
  public record Receipt(IdempotencyKey key, Revision revision) {}

  /** PostgreSQL's settings after this entry. */
  public ServerSettings settings() {
    return state.serverSettings().orElse(ServerSettings.NONE);
  }

  /** Returns the scheduled commands that have not been carried out yet, the earliest first. */
  public List<Scheduled> waiting() {
    return state.scheduled().stream().filter(one -> receipt(one.key()).isEmpty()).toList();
  }

  /**
   * Returns the receipt of the command for which the client chose the same idempotency key as in
   * {@code key}, even if the two requests differ.
   */
  public Optional<Receipt> receipt(IdempotencyKey key) {
    return receipts.stream()
        .flatMap(List::stream)
        .filter(one -> one.key().name().equals(key.name()))
        .findFirst();
  }

  /** Returns this entry with a receipt for the key, so that event and receipt commit together. */
  public Entry withReceipt(IdempotencyKey key) {
    List<Receipt> kept = new ArrayList<>(receipts.orElse(List.of()));
    if (kept.size() >= RECEIPTS) {
      List<IdempotencyKey> needed = state.scheduled().stream().map(Scheduled::key).toList();
      kept.stream().filter(one -> !needed.contains(one.key())).findFirst().ifPresent(kept::remove);
    }
    kept.add(new Receipt(key, revision));
    return new Entry(revision, previous, event, state, at, turns, Optional.of(List.copyOf(kept)));
  }

  /**
   * Returns whether the given committed entry is certainly not among this entry's predecessors.
   * That is the case if a leader whose term is above that of {@code committed} continued the ledger
   * from an entry older than {@code committed}, which can happen only if a majority has lost the
   * committed entry.
   */
  public boolean omits(Revision committed) {
    return revision.term().isAbove(committed.term())
        && turns.orElse(List.of()).stream()
            .filter(turn -> !turn.term().isAbove(committed.term()))
            .max(Comparator.naturalOrder())
            .filter(committed::isAbove)
            .isPresent();
  }

  /**
   * Returns whether two entries have the same content, as entries with the same revision must (L2).
   * Receipts are ignored, because an older release drops them.
   */
  public boolean isSameAs(Entry other) {
    return other.equals(new Entry(revision, previous, event, state, at, turns, other.receipts));
  }
}
