package dev.regent.agent.service.health.core;

import java.util.Optional;

/**
 * What occupies the space of one volume, in bytes (F2).
 *
 * @param slot the replication slot that retains the most WAL
 * @param spareWal old WAL that neither the archiver nor a slot needs
 * @param kept the directories that Regent retains beside the data directory, such as a replaced
 *     data directory
 * @param other files that belong neither to PostgreSQL nor to Regent
 */
public record SpaceUsage(
    long tables,
    long temporary,
    long wal,
    long unarchived,
    Optional<Slot> slot,
    long spareWal,
    long kept,
    long other) {
  /** A slot and the WAL that it retains. */
  public record Slot(String name, long bytes) {}

  public long slotBytes() {
    return slot.map(Slot::bytes).orElse(0L);
  }
}
