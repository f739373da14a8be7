package dev.regent.agent.engine.postgres.wal;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.linux.process.Failure;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists the timelines that a primary began at the end of its own previous timeline (D4). That
 * happens when a primary is restarted, because Regent starts every server in recovery and then
 * promotes it.
 *
 * <p>A primary sends only WAL that it has flushed. No standby can therefore be past the fork of
 * such a timeline, unless the primary has lost flushed WAL. Being past any other fork proves no
 * such loss: the standby's extra WAL was never acknowledged, or the failover was allowed to lose
 * it.
 *
 * <p>The list is a file in the data directory, so base backups and rewinds carry it to other nodes.
 * No timeline number is used twice (S5), so an entry is true on every node.
 */
public record ContinuedTimelines(Layout layout) {
  private static final Logger LOG = LoggerFactory.getLogger(ContinuedTimelines.class);
  private static final String FILE = ".regent_continued_timelines";
  private static final Pattern NUMBER = Pattern.compile("[0-9]{1,9}");
  private static final int MAX_ENTRIES = 10_000;

  /** Reads the list of the session's server. */
  public static Set<TimelineId> of(SqlSession session) throws JobFailed {
    return parse(session.value("SELECT pg_read_file(?, 0, 1000000, true)", FILE));
  }

  /** Adds timelines durably. A failure is only logged, because it must not keep a server down. */
  public void add(Set<TimelineId> timelines) {
    if (timelines.isEmpty()) {
      return;
    }
    Path file = layout.data().resolve(FILE);
    try {
      SortedSet<TimelineId> all = read();
      all.addAll(timelines);
      layout.files().writeIfDifferent(file, text(all));
    } catch (IOException failed) {
      LOG.warn(
          "Could not write {}, so a loss of WAL on the primary may go unnoticed: {}",
          file,
          Failure.describe(failed));
    }
  }

  /**
   * Returns the fork at which the primary's history lacks WAL that an earlier run of the same
   * primary had sent to a standby, if there is one.
   *
   * @param continued the primary's list of continued timelines
   * @param standby the history of the timeline on which the standby's WAL ends
   * @param end the end of the standby's last whole record
   */
  public static Optional<WalPosition> loss(
      TimelineHistory primary, Set<TimelineId> continued, TimelineHistory standby, Lsn end) {
    List<WalPosition> forks = primary.lineage();
    for (int i = 0; i < forks.size(); i++) {
      WalPosition fork = forks.get(i);
      TimelineId next = i + 1 < forks.size() ? forks.get(i + 1).timeline() : primary.timeline();
      Optional<Lsn> received =
          standby.timeline().equals(fork.timeline())
              ? Optional.of(end)
              : standby.forkFrom(fork.timeline());
      if (continued.contains(next)
          && received.filter(lsn -> !fork.lsn().isAtLeast(lsn)).isPresent()) {
        return Optional.of(fork);
      }
    }
    return Optional.empty();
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
  public Optional<WalPosition> lossInStream(
      TimelineId timeline, WalPosition received, long segmentBytes) throws IOException {
    TimelineHistory history = new FlushPosition(layout).history(timeline);
    Optional<WalPosition> fork =
        loss(history, read(), new TimelineHistory(received.timeline(), List.of()), received.lsn());
    if (fork.isEmpty() || received.lsn().value() % WalFiles.PAGE != 0) {
      return fork;
    }
    boolean isWhole =
        fork.get().equals(history.lineage().getLast())
            && endOfRecordAt(fork.get(), segmentBytes)
                .filter(received.lsn()::isAtLeast)
                .isPresent();
    return fork.filter(_ -> isWhole);
  }

  /**
   * Returns the end of the record that begins at a fork on the old timeline, or empty if that
   * timeline's last segment is gone. With archiving on, PostgreSQL renames that segment to {@code
   * .partial}.
   */
  private Optional<Lsn> endOfRecordAt(WalPosition fork, long segmentBytes) throws IOException {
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

  private SortedSet<TimelineId> read() throws IOException {
    return parse(layout.files().read(layout.data().resolve(FILE)).orElse(""));
  }

  private static SortedSet<TimelineId> parse(String text) {
    return text.lines()
        .filter(NUMBER.asMatchPredicate())
        .map(line -> new TimelineId(Integer.parseInt(line)))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static String text(SortedSet<TimelineId> timelines) {
    return timelines.stream()
        .skip(Math.max(0, timelines.size() - MAX_ENTRIES))
        .map(timeline -> timeline + "\n")
        .collect(Collectors.joining());
  }
}
