package dev.regent.agent.engine.postgres.archive;

import java.time.Duration;
import java.util.Optional;

/**
 * Judges PostgreSQL's archiver from a series of samples. A failure that the next attempt fixes is
 * not reported.
 *
 * @param failingSince when the current run of failures began
 * @param silentSince the time of the last sample in which a file had been archived, or none was
 *     waiting
 */
record ArchiverHealth(Look look, Optional<Duration> failingSince, Duration silentSince) {
  /** Waiting files are counted only up to this number. */
  static final long ENOUGH = 10_000;

  /**
   * How long archiving must fail before that is reported. The archiver makes three attempts within
   * seconds, and then retries once a minute.
   */
  private static final Duration PATIENCE = Duration.ofSeconds(15);

  private static final Duration LONGEST = Duration.ofMinutes(5);

  /**
   * One sample of the archiver's state.
   *
   * @param at the time on a monotonic clock
   * @param archived the number of files archived since the server's statistics were reset
   * @param failing the file that failed last, unless another was archived after that
   * @param isConfigured whether an archive command or library is set
   * @param waiting the number of files that wait to be archived
   */
  record Look(
      Duration at, long archived, Optional<String> failing, boolean isConfigured, long waiting) {}

  static ArchiverHealth of(Look first) {
    return new ArchiverHealth(first, first.failing().map(file -> first.at()), first.at());
  }

  ArchiverHealth next(Look next) {
    boolean isSilent = next.waiting() > 0 && next.archived() == look.archived();
    return new ArchiverHealth(
        next,
        next.failing().map(file -> failingSince.orElse(next.at())),
        isSilent ? silentSince : next.at());
  }

  /** Returns the problem that the operator should fix, if there is one. */
  Optional<String> problem() {
    if (look.waiting() == 0) {
      return Optional.empty();
    }
    if (!look.isConfigured()) {
      return Optional.of(
          "archive_mode is on, but there is no archive_command: " + consequence("set one"));
    }
    if (failingSince.filter(since -> isLongAgo(since, PATIENCE)).isPresent()) {
      return Optional.of(
          "archiving of %s fails: %s"
              .formatted(look.failing().orElseThrow(), consequence("fix the archive")));
    }
    return isLongAgo(silentSince, LONGEST)
        ? Optional.of(
            "nothing was archived for %d minutes: %s"
                .formatted(LONGEST.toMinutes(), consequence("check whether archive_command hangs")))
        : Optional.empty();
  }

  private String consequence(String advice) {
    return "%s WAL files wait and fill the disk, and a restore ends before them; %s"
        .formatted(roughly(look.waiting()), advice);
  }

  /** Rounds down to one significant digit, because every change of the warning's text is logged. */
  static String roughly(long count) {
    long magnitude = 1;
    while (count / magnitude >= 10) {
      magnitude *= 10;
    }
    return (magnitude == 1 ? "" : "at least ") + count / magnitude * magnitude;
  }

  private boolean isLongAgo(Duration since, Duration patience) {
    return look.at().minus(since).compareTo(patience) >= 0;
  }
}
