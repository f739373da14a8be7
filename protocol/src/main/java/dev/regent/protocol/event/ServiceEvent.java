package dev.regent.protocol.event;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import dev.regent.protocol.Format;

/**
 * An event of an optional service, such as the pooler or the backups. Such an event changes neither
 * the voters nor the phase, which says who is or is becoming the primary. Restores and upgrades
 * change the phase, so their events are declared elsewhere. Declare the events of a new service in
 * this file.
 */
@JsonSubTypes({
  @JsonSubTypes.Type(value = LedgerEvent.PoolerChanged.class, name = "pooler-changed"),
  @JsonSubTypes.Type(value = LedgerEvent.WitnessWalChanged.class, name = "witness-wal-changed"),
  @JsonSubTypes.Type(value = LedgerEvent.NotifyChanged.class, name = "notify-changed"),
  @JsonSubTypes.Type(value = LedgerEvent.HookRan.class, name = "hook-ran"),
  @JsonSubTypes.Type(BackupEvent.class)
})
public sealed interface ServiceEvent extends LedgerEvent.OfService
    permits LedgerEvent.PoolerChanged,
        LedgerEvent.WitnessWalChanged,
        LedgerEvent.NotifyChanged,
        LedgerEvent.HookRan,
        BackupEvent {
  /**
   * Returns the lowest version of the ledger's {@link Format} that has this kind of event. A node
   * must know at least that version to read the event, whatever else the entry contains (M17).
   */
  default int format() {
    return switch (this) {
      case PoolerChanged _ -> Format.POOLER;
      case WitnessWalChanged _ -> Format.WITNESS_WAL;
      case NotifyChanged _ -> Format.NOTIFICATIONS;
      case HookRan _ -> Format.SCHEDULE;
      case BackupEvent _ -> Format.BACKUPS;
    };
  }
}
