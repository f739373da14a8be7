package dev.regent.agent.service.health.space;

import dev.regent.agent.engine.postgres.job.BackgroundTask;
import dev.regent.agent.engine.postgres.job.Waits;
import dev.regent.agent.linux.files.VolumeState;
import dev.regent.agent.linux.process.Failure;
import dev.regent.agent.service.health.core.Autonomy;
import dev.regent.agent.service.health.core.SpaceReading;
import dev.regent.agent.service.health.core.SpaceRules;
import dev.regent.agent.service.health.core.SpaceState;
import dev.regent.agent.service.health.core.SpaceUsage;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.health.VolumeSpace;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One volume of a server. This class measures its free space, applies the disk space rules ({@link
 * SpaceRules}), and keeps their state. While space is low, it also runs surveys in the background,
 * which find out what occupies the space.
 */
final class WatchedVolume {
  private static final Logger LOG = LoggerFactory.getLogger(WatchedVolume.class);

  /** The minimum number of free inodes. A promotion or a few new sessions need this many files. */
  private static final long FEWEST_INODES = 100;

  private static final Duration STEADY_SURVEYS = Duration.ofMinutes(5);
  private static final Duration URGENT_SURVEYS = Duration.ofSeconds(3);

  /** The pause after a survey is at least this many times as long as the survey took. */
  private static final int SURVEY_SHARE = 10;

  private final UsageSurvey survey;
  private final Waits waits;
  private final BackgroundTask surveying = new BackgroundTask("space-survey");
  private volatile Optional<Surveyed> surveyed = Optional.empty();
  private Optional<SpaceState> state = Optional.empty();

  private record Surveyed(Optional<SpaceUsage> usage, long free, long endedAt, Duration took) {}

  /** One measurement of the volume, and the decision that followed from it. */
  record Result(Path path, VolumeState measured, SpaceReading reading, SpaceRules.Step step) {
    SpaceState state() {
      return step.next();
    }

    VolumeSpace space() {
      return new VolumeSpace(
          path.toString(),
          reading.total(),
          reading.free(),
          Optional.of(measured.freeInodes()).filter(free -> free < Long.MAX_VALUE),
          state().timeLeft(reading));
    }

    boolean lacksInodes() {
      return measured.freeInodes() < measured.totalInodes() / 10;
    }

    boolean cannotCreateFiles() {
      return measured.isReadOnly() || measured.freeInodes() < FEWEST_INODES;
    }
  }

  WatchedVolume(UsageSurvey survey) {
    this.survey = survey;
    this.waits = survey.server().waits();
  }

  Path path() {
    return survey.volume();
  }

  /**
   * Measures the volume and decides what to do about it. The result is empty for a file system that
   * does not report its size.
   */
  Optional<Result> measure(Optional<ReserveFile> reserve, Autonomy autonomy, boolean wasStopped) {
    return VolumeState.of(path())
        .filter(now -> now.usedBytes() + now.freeBytes() > 0)
        .map(now -> {
          SpaceReading reading =
              new SpaceReading(
                  now.usedBytes() + now.freeBytes(),
                  now.freeBytes(),
                  reserve.map(ReserveFile::state).orElse(SpaceReading.Reserve.NOT_NEEDED),
                  reserve.map(ReserveFile::bytes).orElse(0L),
                  surveyed.flatMap(Surveyed::usage));
          MonotonicTime time = new MonotonicTime(waits.now());
          SpaceState before =
              state.orElseGet(
                  () -> wasStopped ? SpaceState.stopped(reading, time) : SpaceState.NONE);
          SpaceRules.Step step = SpaceRules.decide(before, reading, autonomy, time);
          state = Optional.of(step.next());
          surveyIfDue(step.next(), reading);
          return new Result(path(), now, reading, step);
        });
  }

  private void surveyIfDue(SpaceState now, SpaceReading reading) {
    if (!now.low()) {
      surveyed = Optional.empty();
    } else if (surveyed.map(last -> isOutdated(last, now, reading)).orElse(true)) {
      surveying.startUnlessRunning(() -> survey(reading.free()));
    }
  }

  private boolean isOutdated(Surveyed last, SpaceState now, SpaceReading reading) {
    boolean hasChanged = Math.abs(last.free() - reading.free()) > reading.total() / 100;
    return waits.passed(last.endedAt(), last.took().multipliedBy(SURVEY_SHARE))
        && (hasChanged
            || waits.passed(last.endedAt(), now.saving() ? URGENT_SURVEYS : STEADY_SURVEYS));
  }

  private void survey(long free) {
    long start = waits.now();
    Optional<SpaceUsage> usage = Optional.empty();
    try {
      usage = Optional.of(survey.run());
    } catch (IOException failed) {
      LOG.warn("Cannot tell what fills the volume of {}: {}", path(), Failure.describe(failed));
    }
    surveyed =
        Optional.of(new Surveyed(usage, free, waits.now(), Duration.ofNanos(waits.now() - start)));
  }
}
