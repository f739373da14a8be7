package dev.regent.simulation.world.postgres;

import dev.regent.agent.witness.core.Lineage;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * A write-ahead log: records with their timelines, how many of them are flushed, and where the
 * flushed bytes end. Under load that is hardly ever a record's end: WAL goes to the disk, and to
 * the standbys, in pages. What is there of a record whose rest never comes is torn: no replay gets
 * past it, and a promotion writes over it.
 *
 * <p>Two logs are compared as PostgreSQL compares them, by timelines and positions alone, so that
 * what is different behind equal positions stays unnoticed, as it does there (trace 22).
 */
public final class Wal {
  /** No row: a checkpoint, an end of recovery, what a transaction wrote that is not at its end. */
  public static final int NO_ROW = -1;

  private final List<Entry> records = new ArrayList<>();
  private final List<WalPosition> forks = new ArrayList<>();
  private final BitSet flushedRows = new BitSet();
  private int flushed;

  /** Where the flushed bytes end; what lies past the last flushed record is torn. */
  private WalPosition end = WalPosition.NONE;

  /** A record; {@code end} is where the next begins. */
  public record Entry(TimelineId timeline, Lsn end, int row) {}

  /**
   * What a walsender sends at once.
   *
   * @param records those that are whole with it
   * @param end of its bytes, maybe within the next record
   */
  record Chunk(List<Entry> records, WalPosition end) {}

  /** Adds a record, not flushed yet. */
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

  /** Flushes the bytes up to here: whole records, and the beginning of the next. */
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

  /** Bytes of an upstream: its records are appended where they follow, dropped where known. */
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

  /** The end of the last record that is flushed as a whole. */
  public WalPosition flushedEnd() {
    if (flushed == 0) {
      return WalPosition.NONE;
    }
    Entry last = records.get(flushed - 1);
    return new WalPosition(last.timeline(), last.end());
  }

  /** Where the flushed bytes end, within a record or not. */
  WalPosition byteEnd() {
    return end;
  }

  /** Nobody remembers how far a torn record came: recovery ends before it. */
  void forgetTorn() {
    end = flushedEnd();
  }

  /** How many records are flushed. */
  int flushedRecords() {
    return flushed;
  }

  /** Of these, from the first. */
  Entry record(int number) {
    return records.get(number);
  }

  /** Of the last record. */
  public TimelineId timeline() {
    return records.isEmpty() ? TimelineId.NONE : records.getLast().timeline();
  }

  /** Where this timeline leaves its parent. */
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

  /** What a walsender has to send to whoever has all bytes up to there. */
  Chunk flushedAfter(Lsn lsn) {
    int from = flushed;
    while (from > 0 && !lsn.isAtLeast(records.get(from - 1).end())) {
      from--;
    }
    return new Chunk(List.copyOf(records.subList(from, flushed)), end);
  }

  /** Whether this position lies on the line of this log, by timeline history. */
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

  /** Returns the log of an upgraded directory: the same rows, on timeline 1 and up to this end. */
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

  /** The rows that no crash takes away; a view. */
  BitSet flushedRows() {
    return flushedRows;
  }

  /** All rows in it, flushed or not. */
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
}
