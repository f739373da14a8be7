package dev.regent.simulation.world.postgres;

import dev.regent.protocol.Lsn;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.wal.Lineage;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * A write-ahead log: records with their timelines, the number of flushed records, and the end of
 * the flushed bytes. Under load, that end is rarely a record boundary, because WAL is flushed and
 * sent in pages. A record whose rest never arrives is torn: replay stops before it, and a promotion
 * overwrites it.
 *
 * <p>Two logs are compared only by timelines and positions, as PostgreSQL compares them. If two
 * promotions take the same timeline, their different contents at equal positions therefore go
 * unnoticed here too (trace T22 in docs/internals/safety.md).
 */
public final class Wal {
  /** Marks a record without a row: a checkpoint, an end of recovery, or an uncommitted write. */
  public static final int NO_ROW = -1;

  private final List<Entry> records = new ArrayList<>();
  private final List<WalPosition> forks = new ArrayList<>();
  private final BitSet flushedRows = new BitSet();
  private int flushed;

  /** The end of the flushed bytes. Anything past the last flushed record is torn. */
  private WalPosition end = WalPosition.NONE;

  /** A WAL record. Its {@code end} is where the next record begins. */
  public record Entry(TimelineId timeline, Lsn end, int row) {}

  /**
   * One batch that a WAL sender sends.
   *
   * @param records the records that this batch completes
   * @param end the end of its bytes, which may be inside the next record
   */
  record Chunk(List<Entry> records, WalPosition end) {}

  /** Appends a record without flushing it. */
  public Lsn append(TimelineId timeline, int row, long bytes) {
    add(new Entry(timeline, new Lsn(insertEnd().value() + bytes), row));
    return insertEnd();
  }

  private void add(Entry entry) {
    if (records.isEmpty() || !timeline().equals(entry.timeline())) {
      forks.add(new WalPosition(entry.timeline(), insertEnd()));
    }
    records.add(entry);
  }

  /** Flushes the bytes up to this position, which may be inside a record. */
  public void flush(Lsn upTo) {
    while (flushed < records.size() && upTo.isAtLeast(records.get(flushed).end())) {
      flushNext();
    }
    if (flushed < records.size() && upTo.compareTo(end.lsn()) > 0) {
      end = new WalPosition(records.get(flushed).timeline(), upTo);
    }
  }

  private void flushNext() {
    Entry next = records.get(flushed);
    if (next.row() != NO_ROW) {
      flushedRows.set(next.row());
    }
    flushed++;
    end = new WalPosition(next.timeline(), next.end());
  }

  /**
   * Appends and flushes a batch from the upstream, skipping the records that this log already has.
   */
  void receive(Chunk more) {
    for (Entry entry : more.records()) {
      if (!insertEnd().isAtLeast(entry.end())) {
        add(entry);
      }
    }
    flush(insertEnd());
    end = more.end().lsn().isAtLeast(insertEnd()) ? more.end() : flushedEnd();
  }

  public Lsn insertEnd() {
    return records.isEmpty() ? Lsn.ZERO : records.getLast().end();
  }

  /** Returns the end of the last completely flushed record. */
  public WalPosition flushedEnd() {
    if (flushed == 0) {
      return WalPosition.NONE;
    }
    Entry last = records.get(flushed - 1);
    return new WalPosition(last.timeline(), last.end());
  }

  /** Returns the end of the flushed bytes, which may be inside a record. */
  WalPosition byteEnd() {
    return end;
  }

  /** Discards the bytes of a torn record, because recovery ends before it. */
  void forgetTorn() {
    end = flushedEnd();
  }

  /** Returns the number of flushed records. */
  int flushedRecords() {
    return flushed;
  }

  /** Returns the record with this index. */
  Entry record(int number) {
    return records.get(number);
  }

  /** Returns the timeline of the last record. */
  public TimelineId timeline() {
    return records.isEmpty() ? TimelineId.NONE : records.getLast().timeline();
  }

  /** Returns the position at which this timeline forks from its parent. */
  public Lsn begin(TimelineId timeline) {
    return forks.stream()
        .filter(fork -> fork.timeline().equals(timeline))
        .map(WalPosition::lsn)
        .findFirst()
        .orElse(Lsn.ZERO);
  }

  public void loseUnflushed() {
    if (flushed < records.size()) {
      keep(flushed);
    }
  }

  private void keep(int count) {
    List<Entry> kept = List.copyOf(records.subList(0, count));
    int stays = Math.min(flushed, count);
    records.clear();
    forks.clear();
    flushedRows.clear();
    flushed = 0;
    end = WalPosition.NONE;
    kept.forEach(this::add);
    flushFirst(stays);
  }

  /** Returns the batch for a standby that has all bytes up to this position. */
  Chunk flushedAfter(Lsn lsn) {
    int from = flushed;
    while (from > 0 && !lsn.isAtLeast(records.get(from - 1).end())) {
      from--;
    }
    return new Chunk(List.copyOf(records.subList(from, flushed)), end);
  }

  /** Returns whether this position is part of the log's timeline history. */
  public boolean contains(WalPosition position) {
    if (position.equals(WalPosition.NONE)) {
      return true;
    }
    for (int i = 0; i < forks.size(); i++) {
      if (forks.get(i).timeline().equals(position.timeline())) {
        boolean last = i == forks.size() - 1;
        return last || forks.get(i + 1).lsn().isAtLeast(position.lsn());
      }
    }
    return false;
  }

  public Wal copy() {
    Wal copy = new Wal();
    records.subList(0, flushed).forEach(copy::add);
    copy.flushFirst(flushed);
    return copy;
  }

  /**
   * Returns the log of an upgraded directory. It has the same flushed rows on timeline 1, and ends
   * shortly after {@code oldEnd}.
   */
  Wal upgraded(Lsn oldEnd) {
    TimelineId first = new TimelineId(1);
    Wal next = new Wal();
    records.subList(0, flushed).forEach(old -> next.add(new Entry(first, old.end(), old.row())));
    next.add(new Entry(first, new Lsn(oldEnd.value() + 1_000), NO_ROW));
    next.flush(next.insertEnd());
    return next;
  }

  /** Returns the flushed records that precede a row, or nothing if the row is not among them. */
  Optional<Wal> before(long row) {
    for (int count = 0; count < flushed; count++) {
      if (records.get(count).row() == row) {
        Wal copy = copy();
        copy.keep(count);
        return Optional.of(copy);
      }
    }
    return Optional.empty();
  }

  private void flushFirst(int count) {
    while (flushed < count) {
      flushNext();
    }
  }

  /** Returns the flushed rows. The set is live, and not a copy. */
  BitSet flushedRows() {
    return flushedRows;
  }

  /** Returns all rows, whether or not they are flushed. */
  public BitSet rows() {
    BitSet rows = new BitSet();
    for (Entry entry : records) {
      if (entry.row() != NO_ROW) {
        rows.set(entry.row());
      }
    }
    return rows;
  }

  @Override
  public String toString() {
    return flushedEnd() + " forks " + forks;
  }

  /** Returns a copy with the flushed records that end at or before the position. */
  Wal upTo(Lsn lsn) {
    Wal copy = new Wal();
    records.subList(0, flushed).stream()
        .takeWhile(entry -> lsn.isAtLeast(entry.end()))
        .forEach(copy::add);
    copy.flush(copy.insertEnd());
    return copy;
  }

  Lineage lineage() {
    return new Lineage(
        timeline(),
        IntStream.range(1, forks.size())
            .mapToObj(
                next -> new WalPosition(forks.get(next - 1).timeline(), forks.get(next).lsn()))
            .toList());
  }

  /** Returns whether a transaction has ended on the newest timeline. */
  boolean hasRowOnNewestTimeline() {
    return records.stream()
        .anyMatch(one -> one.row() != NO_ROW && one.timeline().equals(timeline()));
  }

  /** Returns the end of the record of a row that this log has. */
  WalPosition positionOf(int row) {
    int index = records.size() - 1;
    while (records.get(index).row() != row) {
      index--;
    }
    return new WalPosition(records.get(index).timeline(), records.get(index).end());
  }
}
