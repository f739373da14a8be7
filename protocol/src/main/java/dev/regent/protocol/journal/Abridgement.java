package dev.regent.protocol.journal;

import dev.regent.protocol.Revision;
import dev.regent.protocol.ServerSettings;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.state.SettingsChange;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Leaves large PostgreSQL settings out of a ledger entry when its receiver can restore them (M18).
 *
 * <p>Every entry carries the ledger's whole state, but the settings rarely change and may be
 * hundreds of times larger than the rest. An abridged entry therefore contains only the revision of
 * settings that the receiver already has. If the entry changes the settings, the receiver applies
 * the change in the entry's event to its own copy. Entries with small settings are never abridged,
 * so that a release that does not know the abridged form can read them.
 */
public final class Abridgement {
  private Abridgement() {}

  /**
   * Returns the form of {@code entry} to send to a receiver that has the settings {@code known}.
   * The entry is abridged only if its settings are large, and if {@link #restore} would give back
   * exactly the same entry.
   */
  public static Entry abridge(Entry entry, ServerSettings known) {
    if (!entry.settings().isLarge()) {
      return entry;
    }
    Entry abridged = map(entry, settings -> settings.abridged(known.since()));
    return restore(abridged, known).filter(entry::equals).isPresent() ? abridged : entry;
  }

  /**
   * Returns the complete entry, or nothing if it was abridged against settings other than {@code
   * known}.
   */
  public static Optional<Entry> restore(Entry entry, ServerSettings known) {
    if (entry.settings().base().isEmpty()) {
      return Optional.of(entry);
    }
    return content(entry, known)
        .map(content -> map(entry, settings -> settings.filledFrom(content)));
  }

  private static Optional<ServerSettings> content(Entry entry, ServerSettings known) {
    Revision since = entry.settings().since();
    if (known.since().equals(since)) {
      return Optional.of(known);
    }
    if (entry.settings().base().equals(Optional.of(known.since()))
        && entry.event() instanceof LedgerEvent.OfSettings event) {
      LedgerEvent.OfSettings change =
          event instanceof LedgerEvent.SettingsSigned signed ? signed.change() : event;
      return Optional.of(SettingsChange.after(known, since, change));
    }
    return Optional.empty();
  }

  /**
   * Applies {@code form} to the settings in the entry's state, and to the second copy of them in a
   * {@code SettingsSigned} event.
   */
  private static Entry map(Entry entry, UnaryOperator<ServerSettings> form) {
    return new Entry(
        entry.revision(),
        entry.previous(),
        entry.event() instanceof LedgerEvent.SettingsSigned(var change, var after)
            ? new LedgerEvent.SettingsSigned(change, form.apply(after))
            : entry.event(),
        entry.state().with(form.apply(entry.settings())),
        entry.at(),
        entry.turns(),
        entry.receipts());
  }
}
