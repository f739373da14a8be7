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
 * @param previous the entry that this one follows, so that history can be walked back past forks
 * @param at when it was proposed; for people, decides nothing
 * @param turns from which entry each of the newest terms went on (L3), in order; empty in what was
 *     stored before this was recorded
 * @param receipts of the newest commands that came with a key, oldest first; an older release drops
 *     them
 */
public record Entry(
    Revision revision,
    Revision previous,
    LedgerEvent event,
    DatabaseState state,
    Instant at,
    Optional<List<Revision>> turns,
    Optional<List<Receipt>> receipts) {
  /** How many receipts an entry carries. */
  public static final int RECEIPTS = 16;

  /** The command with this key became that entry. */
  public record Receipt(IdempotencyKey key, Revision revision) {}

  /** PostgreSQL's settings after this entry. */
  public ServerSettings settings() {
    return state.serverSettings().orElse(ServerSettings.NONE);
  }

  /** The scheduled commands that have not been given yet, the next first. */
  public List<Scheduled> waiting() {
    return state.scheduled().stream().filter(one -> receipt(one.key()).isEmpty()).toList();
  }

  /** Of the command that came with a key of the same name. */
  public Optional<Receipt> receipt(IdempotencyKey key) {
    return receipts.stream()
        .flatMap(List::stream)
        .filter(one -> one.key().name().equals(key.name()))
        .findFirst();
  }

  /** This entry as made by the command with that key: event and receipt commit together. */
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
   * Whether the ledger that led here surely went on without this committed entry: a later term
   * began from one before it. Then a majority had forgotten it.
   */
  public boolean omits(Revision committed) {
    return revision.term().isAbove(committed.term())
        && turns.orElse(List.of()).stream()
            .filter(turn -> !turn.term().isAbove(committed.term()))
            .max(Comparator.naturalOrder())
            .filter(committed::isAbove)
            .isPresent();
  }

  /** L2: equal but for the receipts, which an older release drops from what it stores. */
  public boolean isSameAs(Entry other) {
    return other.equals(new Entry(revision, previous, event, state, at, turns, other.receipts));
  }
}
