package dev.regent.agent.engine.postgres.wal;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.wal.Lineage;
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
   * Returns whether a segment or history file of an earlier timeline is part of this history.
   *
   * <p>A segment that contains a fork is not part of it, because recovery reads that segment from
   * the newer timeline. An ancestor's history file is part of it if it lists the same forks as this
   * history does before that ancestor. Any other history file is part of it only if it is empty:
   * such a file is the placeholder for a timeline number that a promotion skipped ({@link
   * SkippedTimelines}).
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
   * position can follow it. Every position on {@link #timeline} itself counts, because a history
   * does not say where its newest timeline ends.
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
   * Returns where another history diverges from this one, or empty if they share no timeline. As in
   * pg_rewind, the result is on the newest shared timeline, at the position where the first of the
   * two histories leaves that timeline.
   *
   * <p>Only the ancestors of {@link #timeline} count as shared, and not that timeline itself. The
   * other history must therefore neither be on that timeline nor descend from it.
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
   * Returns {@link #forks} without those that the WAL leading to this timeline never reached.
   *
   * <p>A recovery can stop before its target timeline begins. PostgreSQL still writes the new
   * history file as a copy of the target timeline's file, plus a line with the LSN at which
   * recovery stopped. Earlier lines then have a higher LSN than that line, and name forks that
   * recovery never reached. For example, the lines (2, 0/8000) and (3, 0/7000) mean that recovery
   * stopped at 0/7000, while it was still on timeline 2. The result has (2, 0/7000) in place of
   * both.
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

  /** Returns the timelines that the WAL has passed through. */
  public Lineage asLineage() {
    return new Lineage(timeline, lineage());
  }
}
