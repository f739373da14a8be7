package dev.regent.simulation.actors;

import dev.regent.controller.ledger.Replica;
import dev.regent.controller.serialization.WireFormat;
import dev.regent.protocol.Invariants;
import dev.regent.protocol.journal.JournalEvent;
import dev.regent.simulation.world.node.Disk;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A voter's journal and snapshots as bytes on a machine's disk, where they outlive the daemon.
 *
 * <p>Each sequence number is written once, and there are no gaps, as in a table with that primary
 * key and a single writer.
 */
final class StoredJournal implements Disk.Copy {
  private final SortedMap<Long, Bytes> events = new TreeMap<>();
  private final NavigableMap<Long, Saved> snapshots = new TreeMap<>();
  private long readBySnapshot;
  private Optional<Write> underWay = Optional.empty();

  /** A value as the real serializer writes it. */
  static final class Bytes {
    private final String manifest;
    private final byte[] content;

    private Bytes(String manifest, byte[] content) {
      this.manifest = manifest;
      this.content = content;
    }

    static Bytes of(Object value) {
      return new Bytes(WireFormat.manifest(value), WireFormat.encode(value));
    }

    String manifest() {
      return manifest;
    }

    Object value() {
      return WireFormat.decode(content, manifest);
    }
  }

  /** An atomic write of events by their sequence numbers. */
  record Write(SortedMap<Long, Bytes> rows, List<JournalEvent> events) {}

  /** A snapshot, and when it was taken. */
  record Saved(Bytes replica, long timestamp) {
    Replica value() {
      return (Replica) replica.value();
    }
  }

  /** Begins a write, whose outcome is open until it is kept or dropped. */
  void begin(Write write) {
    Invariants.require(underWay.isEmpty(), "one write at a time");
    underWay = Optional.of(write);
  }

  /** Returns whether a write is pending. */
  boolean isWriting() {
    return underWay.isPresent();
  }

  /** Makes the pending write durable. */
  Optional<Write> keep() {
    Optional<Write> write = underWay;
    underWay = Optional.empty();
    write.ifPresent(it -> it.rows().forEach(this::put));
    return write;
  }

  /** Discards the pending write. */
  void drop() {
    underWay = Optional.empty();
  }

  private void put(long number, Bytes event) {
    Invariants.require(number == highest() + 1, "a journal has no gaps and no second copies");
    events.put(number, event);
  }

  @Override
  public void cut(int count) {
    events.tailMap(count + 1L).clear();
    snapshots.tailMap((long) count, false).clear();
  }

  long highest() {
    return events.isEmpty() ? 0 : events.lastKey();
  }

  SortedMap<Long, Bytes> events(long from, long to) {
    return to < from ? new TreeMap<>() : events.subMap(from, to == Long.MAX_VALUE ? to : to + 1);
  }

  void save(long number, Saved snapshot) {
    snapshots.put(number, snapshot);
  }

  /** Records that the actor recovered from the snapshot with this sequence number. */
  void recoveredFrom(long number) {
    readBySnapshot = number;
  }

  /** Returns how many events the last recovery skipped because of a snapshot. */
  long readBySnapshot() {
    return readBySnapshot;
  }

  /** Returns the snapshots by the sequence number of their last event. */
  NavigableMap<Long, Saved> snapshots() {
    return snapshots;
  }
}
