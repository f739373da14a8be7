package dev.regent.controller.task;

import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/** Counts this process's costly steps for the metric {@code regent_work_total}. */
public enum WorkCounter {
  TIMER_TICKS,
  BACKGROUND_STEPS,
  FILE_VISITS,
  PROCESS_SCANS,
  MESSAGES,
  PROGRAM_STARTS,
  LEDGER_WRITES,
  FSYNCS,
  RELOADS;

  private final LongAdder count = new LongAdder();
  private volatile LongSupplier source = count::sum;

  public void add() {
    count.increment();
  }

  public long total() {
    return source.getAsLong();
  }

  /**
   * Makes {@link #total} return the value of {@code other}, for a class that keeps its own count.
   */
  public void readFrom(LongSupplier other) {
    source = other;
  }
}
