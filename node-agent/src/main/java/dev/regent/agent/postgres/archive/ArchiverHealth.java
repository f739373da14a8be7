package dev.regent.agent.postgres.archive;

import java.time.Duration;
import java.util.Optional;

/**
 * What several looks at PostgreSQL's archiver say together. A failure that the next try mends is
 * none.
 *
 * @param failingSince when the failure began that no success has followed yet
 * @param silentSince the last look at which something was archived, or nothing waited
 */
record ArchiverHealth(Look look, Optional<Duration> failingSince, Duration silentSince) {
  /** More waiting files than these are not counted. */
  static final long ENOUGH = 10_000;

  /** The archiver tries three times within seconds, and then once in a minute. */
  private static final Duration PATIENCE = Duration.ofSeconds(15);

  private static final Duration LONGEST = Duration.ofMinutes(5);

  /**
   * One look.
   *
   * @param at on a monotonic clock
   * @param archived files since the server's statistics began
   * @param failing the file that failed last, unless something was archived after that
   * @param isConfigured whether there is a command or a library
   * @param waiting files that are to be archived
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

  /** What a person should mend. */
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

  /** Few different texts, since each new one is logged. */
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
