package dev.regent.agent.engine.postgres.wal;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A timeline and its ancestors, each with the position at which its successor forked off.
 *
 * <p>A {@code .history} file has one line per ancestor, with the timeline, the LSN and a reason.
 *
 * @param forks the ancestors, oldest first, each with the LSN at which the next timeline begins
 */
public record TimelineHistory(TimelineId timeline, List<WalPosition> forks) {
  static final String SUFFIX = ".history";

  /**
   * Parses a history file.
   *
   * @throws IllegalArgumentException if a line does not begin with a timeline and an LSN
   */
  public static TimelineHistory parse(TimelineId timeline, String text) {
    List<WalPosition> forks = new ArrayList<>();
    for (String line : text.lines().map(String::strip).toList()) {
      if (!line.isEmpty() && !line.startsWith("#")) {
        String[] fields = line.split("\\s+", -1);
        if (fields.length < 2) {
          throw new IllegalArgumentException("timeline and LSN expected in: " + line);
        }
        forks.add(
            new WalPosition(new TimelineId(Integer.parseInt(fields[0])), Lsn.parse(fields[1])));
      }
    }
    return new TimelineHistory(timeline, forks);
  }

  /** Returns the history of the timeline that a primary writes. */
  public static TimelineHistory ofPrimary(SqlSession primary) throws JobFailed {
    return read(
        primary,
        WalFiles.timelineOf(primary.value("SELECT pg_walfile_name(pg_current_wal_lsn())")));
  }

  /** Reads a history file from the pg_wal of the session's server. */
  public static TimelineHistory read(SqlSession session, TimelineId timeline) throws JobFailed {
    String file = "pg_wal/" + fileName(timeline);
    return parse(timeline, session.value("SELECT pg_read_file(?, 0, 1000000, true)", file));
  }

  /**
   * Returns whether a segment or history file of an earlier timeline is part of this history. A
   * segment that contains a fork is not, because recovery reads it from the newer timeline. An
   * empty history file is, if it stands for a skipped number ({@link SkippedTimelines}).
   */
  public boolean inherits(PostgresFiles files, Path file) throws IOException {
    String name = String.valueOf(file.getFileName());
    TimelineId owner = WalFiles.timelineOf(name);
    if (owner.compareTo(timeline) >= 0) {
      return false;
    }
    if (WalFiles.isSegment(name)) {
      return SegmentHeader.of(files, file)
          .filter(header -> ownerOf(header.end()).equals(owner))
          .isPresent();
    }
    List<WalPosition> expected =
        forks.stream().noneMatch(fork -> fork.timeline().equals(owner))
            ? List.of()
            : forks.stream().takeWhile(fork -> !fork.timeline().equals(owner)).toList();
    return parse(owner, files.read(file).orElse("")).forks().equals(expected);
  }

  public static String fileName(TimelineId timeline) {
    return "%08X".formatted(timeline.number()) + SUFFIX;
  }

  /**
   * Returns where {@link #timeline} forks from its parent, which is where its promotion ended
   * recovery.
   */
  public Optional<Lsn> begin() {
    return forks.isEmpty() ? Optional.empty() : Optional.of(forks.getLast().lsn());
  }

  /**
   * Returns where this history forks from {@code ancestor}, or empty if that is not an ancestor.
   */
  Optional<Lsn> forkFrom(TimelineId ancestor) {
    return lineage().stream()
        .filter(fork -> fork.timeline().equals(ancestor))
        .map(WalPosition::lsn)
        .findFirst();
  }

  /**
   * Returns whether all WAL up to {@code end} is part of this history, so that a server at that
   * position can follow it.
   */
  public boolean contains(WalPosition end) {
    return end.timeline().equals(timeline)
        || forkFrom(end.timeline()).filter(fork -> fork.isAtLeast(end.lsn())).isPresent();
  }

  /** Returns the timeline of the record that ends at {@code end} in this history. */
  public TimelineId ownerOf(Lsn end) {
    return lineage().stream()
        .filter(fork -> fork.lsn().isAtLeast(end))
        .map(WalPosition::timeline)
        .findFirst()
        .orElse(timeline);
  }

  /**
   * Returns where another history diverges from this one. As in pg_rewind, that is the earlier fork
   * from the newest timeline that both share.
   */
  public Optional<WalPosition> divergence(TimelineHistory other) {
    Optional<WalPosition> last = Optional.empty();
    for (WalPosition fork : lineage()) {
      Optional<Lsn> theirs =
          other.timeline().equals(fork.timeline())
              ? Optional.of(fork.lsn())
              : other.forkFrom(fork.timeline());
      if (theirs.isPresent()) {
        Lsn common = fork.lsn().isAtLeast(theirs.get()) ? theirs.get() : fork.lsn();
        last = Optional.of(new WalPosition(fork.timeline(), common));
      }
    }
    return last;
  }

  /**
   * Returns the forks of the timelines whose WAL leads to this one.
   *
   * <p>A recovery can stop before its target timeline begins. PostgreSQL still copies that
   * timeline's history, so the file then lists forks that lie beyond a later one and were never
   * reached.
   */
  public List<WalPosition> lineage() {
    List<WalPosition> reached = new ArrayList<>();
    for (WalPosition fork : forks) {
      TimelineId left = fork.timeline();
      while (!reached.isEmpty() && !fork.lsn().isAtLeast(reached.getLast().lsn())) {
        left = reached.removeLast().timeline();
      }
      reached.add(new WalPosition(left, fork.lsn()));
    }
    return reached;
  }
}
