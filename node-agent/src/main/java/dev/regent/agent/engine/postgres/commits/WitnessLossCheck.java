package dev.regent.agent.engine.postgres.commits;

import dev.regent.agent.engine.core.DiscardRule;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.wal.FlushPosition;
import dev.regent.agent.engine.postgres.wal.TimelineList;
import dev.regent.agent.engine.postgres.wal.WalFiles;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.wal.Lineage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Detects that the witness has received WAL from a primary which that primary no longer has, as
 * after a restore of its disk from a snapshot (A2). The lost WAL is not recovered from the witness,
 * which goes on to store the primary's new timeline. This check only notifies the operator.
 */
public record WitnessLossCheck(ServerContext server, long segmentBytes) {
  /** Compares the end of the witness's WAL with the history of this primary's timeline. */
  public void run(TimelineId timeline, WalPosition storeEnd) throws IOException {
    if (storeEnd.timeline().equals(timeline)) {
      return;
    }
    Optional<WalPosition> loss = lossInStream(timeline, storeEnd);
    if (loss.isPresent()) {
      PossibleLoss.WITNESSED_COMMITS.add(
          server,
          ("Acknowledged commits may be lost. A primary came back with its WAL ending at %s, as"
                  + " from an older snapshot, but the witness had received WAL up to %s.")
              .formatted(loss.get(), storeEnd));
    }
  }

  /**
   * Returns the fork after which this primary's history lacks a whole record that the primary had
   * streamed to a receiver, if there is such a fork.
   *
   * <p>A message of the WAL stream ends only at the end of a record or of a page. If {@code
   * received} is the end of a page, the receiver may have only the first part of the record that
   * begins at the fork. A crash may have left that record unfinished, which is no loss. The
   * record's length tells whether the receiver has all of it, but only the node that wrote the
   * record is certain to have that length. At the end of a page, a loss is therefore reported only
   * for the newest fork, which this primary made itself.
   *
   * @param received the end of the last message that the receiver has
   */
  public Optional<WalPosition> lossInStream(TimelineId timeline, WalPosition received)
      throws IOException {
    Layout layout = server.layout();
    Lineage history = new FlushPosition(layout).history(timeline).asLineage();
    Optional<WalPosition> fork =
        DiscardRule.lostAtRestart(
            history,
            TimelineList.CONTINUED.of(layout),
            new Lineage(received.timeline(), List.of()),
            received.lsn());
    if (fork.isEmpty() || received.lsn().value() % WalFiles.PAGE != 0) {
      return fork;
    }
    boolean isWhole =
        fork.get().equals(history.forks().getLast())
            && endOfRecordAt(fork.get()).filter(received.lsn()::isAtLeast).isPresent();
    return fork.filter(_ -> isWhole);
  }

  /**
   * Returns the end of the record that begins at a fork on the old timeline, or empty if that
   * timeline's last segment is gone. With archiving on, PostgreSQL renames that segment to {@code
   * .partial}.
   */
  private Optional<Lsn> endOfRecordAt(WalPosition fork) throws IOException {
    Layout layout = server.layout();
    WalFiles wal = new WalFiles(layout.wal(), segmentBytes);
    String segment = wal.segmentName(fork.timeline(), fork.lsn());
    long offset = wal.dataFrom(fork.lsn().value()) % segmentBytes;
    for (String name : List.of(segment, segment + ".partial")) {
      Path file = layout.wal().resolve(name);
      if (layout.files().isRegularFile(file)) {
        ByteBuffer length = ByteBuffer.allocate(Integer.BYTES).order(ByteOrder.nativeOrder());
        length.put(layout.files().readAt(file, offset, Integer.BYTES));
        return Optional.of(
            new Lsn(wal.end(fork.lsn().value(), Integer.toUnsignedLong(length.getInt(0)))));
      }
    }
    return Optional.empty();
  }
}
