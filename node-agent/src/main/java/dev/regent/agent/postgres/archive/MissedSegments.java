package dev.regent.agent.postgres.archive;

import dev.regent.agent.postgres.wal.ArchiveStatus;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Archives what the primary before may not have archived ({@link ArchivePosition}).
 *
 * <p>One at a time and newest first: an archiver goes from old to new, so once the archive has a
 * segment, it has all before it. Most archives refuse a second file of a name. But one that is out
 * of reach refuses, too: so a refused segment steps aside until something else was archived, and
 * counts as there when it is refused again.
 */
final class MissedSegments {
  private static final Logger LOG = LoggerFactory.getLogger(MissedSegments.class);

  /** So many looks in a row see a refusal; the archiver tries again each second. */
  private static final int SURE = 2;

  private final ArchiveStatus archive;
  private Deque<String> left = new ArrayDeque<>();

  /** The first one that is left, while the archiver has it. */
  private Optional<String> offered = Optional.empty();

  private int refusals;

  /** How many files had been archived when the first one that is left stepped aside. */
  private Optional<Long> aside = Optional.empty();

  MissedSegments(ArchiveStatus archive) {
    this.archive = archive;
  }

  /** What may be missing, newest first. */
  void begin(List<String> unknown) {
    left = new ArrayDeque<>(unknown);
    offered = Optional.empty();
    aside = Optional.empty();
  }

  boolean isAtWork() {
    return !left.isEmpty();
  }

  /** What the archiver is to try now. */
  Optional<String> offered() {
    return offered;
  }

  /**
   * One look, while this is at work.
   *
   * @param archived how many files the archiver archived so far
   * @param failing the file that it fails to archive
   * @return whether that is one of these, which is no fault of the archive
   */
  boolean goOn(long archived, Optional<String> failing) throws IOException {
    while (offered.isPresent() && !archive.isWaiting(offered.get())) {
      LOG.info(
          "Archived WAL segment {}, which the former primary had not archived", left.removeFirst());
      aside = Optional.empty();
      offerFirst();
    }
    if (left.isEmpty()) {
      return false;
    }
    boolean isRefused = failing.equals(Optional.of(left.getFirst()));
    if (offered.isEmpty()) {
      if (!aside.equals(Optional.of(archived))) {
        offerFirst();
      }
    } else {
      refusals = isRefused ? refusals + 1 : 0;
      if (refusals >= SURE) {
        stepAside(archived);
      }
    }
    return isRefused;
  }

  private void offerFirst() throws IOException {
    offered = Optional.ofNullable(left.peekFirst());
    refusals = 0;
    if (offered.isPresent()) {
      archive.offerAgain(offered.get());
    }
  }

  private void stepAside(long archived) throws IOException {
    archive.settle(left.getFirst());
    offered = Optional.empty();
    if (aside.isPresent()) {
      LOG.info("WAL segment {} and all earlier ones are already in the archive", left.getFirst());
      left.clear();
    } else {
      aside = Optional.of(archived);
    }
  }
}
