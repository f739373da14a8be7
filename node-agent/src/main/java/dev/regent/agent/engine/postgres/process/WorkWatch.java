package dev.regent.agent.engine.postgres.process;

import dev.regent.agent.engine.postgres.job.Waits;
import dev.regent.agent.linux.process.ProcessStat;
import dev.regent.agent.linux.process.ProcessUsage;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Distinguishes a slow step from a hung one by the activity of its processes, so that the step
 * needs no time limit.
 *
 * <p>A second of CPU time, a MiB of disk traffic, and a second of waiting for a disk are one unit
 * of work each. Waiting for a disk is the only activity that a long {@code fsync} shows. A process
 * that only polls collects a unit now and then, so it takes several to count as progress.
 */
public final class WorkWatch {
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final int PROGRESS_UNITS = 3;

  private final Waits waits;
  private final Supplier<List<Long>> processes;
  private final Duration patience;
  private Map<Long, Long> usage = Map.of();
  private long units;
  private long advances;
  private long sampledAt;
  private long advancedAt;

  public WorkWatch(Waits waits, Supplier<List<Long>> processes, Duration patience) {
    this.waits = waits;
    this.processes = processes;
    this.patience = patience;
    this.sampledAt = waits.now();
    this.advancedAt = sampledAt;
  }

  /** Returns a process and those that it has started, such as a {@code restore_command}. */
  public static List<Long> withDescendants(long pid) {
    Stream<ProcessHandle> below =
        ProcessHandle.of(pid).stream().flatMap(ProcessHandle::descendants);
    return Stream.concat(Stream.of(pid), below.map(ProcessHandle::pid)).toList();
  }

  /**
   * Returns whether there has been no progress for the duration {@code patience}. Call this at
   * least once a second; more frequent calls cost nothing.
   */
  public boolean hasStalled() {
    sampleIfDue();
    return sampledAt - advancedAt >= patience.toNanos();
  }

  /** Returns how many times progress has been observed. Call this about once a second. */
  public long advances() {
    sampleIfDue();
    return advances;
  }

  private void sampleIfDue() {
    if (!waits.passed(sampledAt, INTERVAL)) {
      return;
    }
    Map<Long, Long> now = new HashMap<>();
    for (long pid : processes.get()) {
      long used = ProcessUsage.of(pid);
      now.put(pid, used);
      units += Math.max(0, used - usage.getOrDefault(pid, 0L));
      if (ProcessStat.read(pid).filter(process -> process.state() == 'D').isPresent()) {
        units++;
      }
    }
    usage = now;
    sampledAt = waits.now();
    if (units >= PROGRESS_UNITS) {
      units = 0;
      advances++;
      advancedAt = sampledAt;
    }
  }
}
