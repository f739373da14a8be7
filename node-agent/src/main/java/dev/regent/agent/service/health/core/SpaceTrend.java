package dev.regent.agent.service.health.core;

import dev.regent.protocol.MonotonicTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * How fast a volume's free space shrinks. Each rate is the lowest of several consecutive periods,
 * so a single large file or a short bulk load does not count as a trend.
 *
 * @param seconds a sample for each recent second, the oldest first
 * @param minutes the same for each recent minute
 * @param burstRate the rate of the present burst of writes, in bytes per second. It is measured
 *     over a few seconds.
 * @param burstAt when {@code burstRate} was measured
 */
public record SpaceTrend(
    List<Sample> seconds, List<Sample> minutes, long burstRate, MonotonicTime burstAt) {
  public static final SpaceTrend NONE = new SpaceTrend(List.of(), List.of(), 0, MonotonicTime.ZERO);

  /** WAL grows by whole segments, so a pause shorter than this does not end a burst. */
  private static final Duration BURST_PAUSE = Duration.ofSeconds(15);

  private static final Window BURST = new Window(Duration.ofSeconds(1), 2, 2);
  private static final Window RECENT = new Window(Duration.ofMinutes(1), 1, 2);
  private static final Window SUSTAINED = new Window(Duration.ofMinutes(1), 10, 3);

  /** The free bytes at one time. */
  public record Sample(MonotonicTime at, long free) {}

  private record Window(Duration spacing, int samplesPerPeriod, int periods) {
    int size() {
      return samplesPerPeriod * periods + 1;
    }

    List<Sample> add(List<Sample> samples, Sample next) {
      if (!samples.isEmpty() && next.at().isBefore(samples.getLast().at().plus(spacing))) {
        return samples;
      }
      List<Sample> all = new ArrayList<>(samples);
      all.add(next);
      return List.copyOf(all.subList(Math.max(0, all.size() - size()), all.size()));
    }

    long rate(List<Sample> samples) {
      if (samples.size() < size()) {
        return 0;
      }
      long lowest = Long.MAX_VALUE;
      for (int period = 0; period < periods; period++) {
        Sample to = samples.reversed().get(period * samplesPerPeriod);
        Sample from = samples.reversed().get((period + 1) * samplesPerPeriod);
        long rate = (from.free() - to.free()) * 1000 / to.at().since(from.at()).toMillis();
        lowest = Math.min(lowest, rate);
      }
      return Math.max(0, lowest);
    }
  }

  SpaceTrend with(MonotonicTime now, long free) {
    Sample next = new Sample(now, free);
    List<Sample> recent = BURST.add(seconds, next);
    long rate = BURST.rate(recent);
    boolean holds = rate < burstRate / 2 && now.isBefore(burstAt.plus(BURST_PAUSE));
    return new SpaceTrend(
        recent, SUSTAINED.add(minutes, next), holds ? burstRate : rate, holds ? burstAt : now);
  }

  SpaceTrend withoutBurst() {
    return new SpaceTrend(seconds, minutes, 0, burstAt);
  }

  /**
   * Estimates the time until the volume is full. Rates measured over less than half an hour count
   * only if the volume is already low on space.
   */
  Optional<Duration> timeLeft(long free, boolean isLow) {
    long brief = isLow ? Math.max(burstRate(), RECENT.rate(minutes)) : 0;
    long rate = Math.max(brief, SUSTAINED.rate(minutes));
    return rate == 0 ? Optional.empty() : Optional.of(Duration.ofSeconds(free / rate));
  }
}
