package dev.regent.simulation.bench.run;

import dev.regent.protocol.MonotonicTime;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.ProbeClock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Waits for this machine to become idle, so that a fault hits a system at rest and not one that is
 * still starting or copying. All hosts share the machine's CPUs.
 *
 * @param idle the idle ticks of all CPUs since boot
 * @param all the total ticks of all CPUs since boot
 */
record IdleCheck(long idle, long all) {
  private static final Path STAT = Path.of("/proc/stat");
  private static final Duration WATCHED = Duration.ofSeconds(3);
  private static final Duration LIMIT = Duration.ofSeconds(20);
  private static final double IDLE_LEAST = 0.75;

  /** Indexes into {@code user nice system idle iowait irq softirq steal}; see proc(5). */
  private static final int IDLE = 3;

  private static final int IO_WAIT = 4;
  private static final int STEAL = 7;

  /** Returns once the CPUs have been 75% idle for 3 s, or after about 20 s. */
  static void await() {
    MonotonicTime end = ProbeClock.now().plus(LIMIT);
    IdleCheck last = now();
    double idle = 0;
    while (idle < IDLE_LEAST && ProbeClock.now().isBefore(end)) {
      Await.pass(WATCHED);
      IdleCheck next = now();
      idle = next.idleSince(last);
      last = next;
    }
  }

  /** Returns the idle share of the time since an earlier reading, from 0 to 1. */
  double idleSince(IdleCheck before) {
    return (double) (idle - before.idle) / Math.max(1, all - before.all);
  }

  private static IdleCheck now() {
    try (Stream<String> lines = Files.lines(STAT)) {
      return of(lines.findFirst().orElseThrow());
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  /** Parses the first line of /proc/stat. */
  static IdleCheck of(String line) {
    long[] ticks =
        Stream.of(line.split(" +", -1))
            .skip(1)
            .mapToLong(Long::parseLong)
            .limit(STEAL + 1)
            .toArray();
    return new IdleCheck(ticks[IDLE] + ticks[IO_WAIT], LongStream.of(ticks).sum());
  }
}
