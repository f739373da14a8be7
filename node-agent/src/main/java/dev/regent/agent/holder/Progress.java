package dev.regent.agent.holder;

import dev.regent.agent.engine.Observation;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.report.PostgresStatus;
import java.time.Duration;
import java.util.Optional;

/**
 * Tracks the progress of the server's recovery. Each probe of the server reports a number that
 * changes whenever recovery advances ({@link Observation#recovery}), so any change between two
 * probes counts as progress. The time of the last progress is forgotten when the server dies,
 * because a server that keeps crashing during recovery would otherwise never reach its time limit.
 *
 * @param advancedAt when a probe last showed progress, or {@link MonotonicTime#ZERO} if none has
 * @param bytesPerSecond the recent replay rate while there was a backlog, or 0 if it is unknown
 */
public record Progress(MonotonicTime advancedAt, long bytesPerSecond) {
  /** The progress before the first probe. */
  public static final Progress NONE = new Progress(MonotonicTime.ZERO, 0);

  /**
   * The smoothing period of the replay rate. All samples that are older than this together have
   * less than half of the weight.
   */
  private static final Duration MEMORY = Duration.ofSeconds(5);

  /** Returns the progress after a probe that started at {@code begun}. */
  Progress seen(Facts before, Observation latest, MonotonicTime begun) {
    MonotonicTime advanced =
        switch (latest.postgres().status()) {
          case ABSENT, STOPPED, DYING -> MonotonicTime.ZERO;
          case STARTING, STANDBY, PRIMARY, STALLED, UNRESPONSIVE ->
              latest.recovery().isPresent() && !latest.recovery().equals(done(before))
                  ? begun
                  : advancedAt;
        };
    return new Progress(advanced, pace(before, latest, begun));
  }

  private static Optional<Long> done(Facts facts) {
    return facts.observed().flatMap(Observation::recovery);
  }

  /** Updates the replay rate. Only an interval with a backlog at both ends is a valid sample. */
  private long pace(Facts before, Observation latest, MonotonicTime begun) {
    long millis = begun.since(before.observedAt()).toMillis();
    long replayed = before.observed().map(last -> replayedSince(last, latest)).orElse(0L);
    if (replayed <= 0 || millis <= 0) {
      return bytesPerSecond;
    }
    long now = Math.max(1, replayed * 1000 / millis);
    return bytesPerSecond == 0
        ? now
        : bytesPerSecond + (now - bytesPerSecond) * millis / (millis + MEMORY.toMillis());
  }

  private static long replayedSince(Observation last, Observation latest) {
    return isReplaying(last) && isReplaying(latest)
        ? latest.postgres().replayed().bytesSince(last.postgres().replayed())
        : 0;
  }

  private static boolean isReplaying(Observation look) {
    return look.postgres().status() == PostgresStatus.STANDBY && look.postgres().unreplayed() > 0;
  }
}
