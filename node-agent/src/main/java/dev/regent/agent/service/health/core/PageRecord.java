package dev.regent.agent.service.health.core;

import dev.regent.protocol.NodeId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * What a node knows about damaged pages in one data directory, from PostgreSQL's checksum failures
 * and from Regent's scans, which verify the checksums of all tables and indexes (Q1, Q2).
 *
 * @param directory identifies the data directory, so that a new copy starts with a new record
 * @param dueAt when the next weekly scan should begin
 * @param lastFailure when the last checksum failure that PostgreSQL has reported occurred
 * @param damage what is damaged, as part of a sentence
 * @param clean when the last scan that found no damage began
 */
public record PageRecord(
    String directory,
    Instant dueAt,
    Instant lastFailure,
    Optional<String> damage,
    Optional<Instant> clean) {
  private static final Duration INTERVAL = Duration.ofDays(7);
  private static final Duration FIRST_SCAN = Duration.ofDays(1);

  public static PageRecord of(String directory, Instant now) {
    return new PageRecord(
        directory, now.plus(FIRST_SCAN), Instant.EPOCH, Optional.empty(), Optional.empty());
  }

  /**
   * Records a checksum failure. The first one marks the directory as damaged and makes a scan due.
   * A time that is no later than the known one is ignored. A crash resets PostgreSQL's statistics,
   * so the reported time can go back although the damage remains.
   */
  public PageRecord withFailureAt(Instant failure) {
    if (!failure.isAfter(lastFailure)) {
      return this;
    }
    return new PageRecord(
        directory,
        damage.isPresent() ? dueAt : failure,
        failure,
        damage.or(() -> Optional.of("PostgreSQL has reported a checksum failure")),
        clean);
  }

  /**
   * Returns the record after a scan. If the scan was clean but PostgreSQL reported a failure after
   * it began, the damage mark stays and another scan is due.
   */
  public PageRecord scanned(Instant started, Optional<String> found) {
    if (found.isEmpty() && damage.isPresent() && lastFailure.isAfter(started)) {
      return dueAt(lastFailure);
    }
    return new PageRecord(
        directory,
        started.plus(INTERVAL),
        lastFailure,
        found,
        found.isEmpty() ? Optional.of(started) : clean);
  }

  public PageRecord dueAt(Instant next) {
    return new PageRecord(directory, next, lastFailure, damage, clean);
  }

  /** Returns whether a scan that no operator has asked for begins now. */
  public boolean isScanDue(Instant now, List<NodeId> othersScanning) {
    return !now.isBefore(dueAt) && othersScanning.isEmpty();
  }

  /**
   * Returns whether this node must pause its scan. If two nodes have begun at the same time, the
   * one whose name sorts later waits.
   */
  public static boolean yields(NodeId self, List<NodeId> othersScanning) {
    return othersScanning.stream().anyMatch(other -> other.compareTo(self) < 0);
  }
}
