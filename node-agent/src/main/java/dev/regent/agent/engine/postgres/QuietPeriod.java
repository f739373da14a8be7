package dev.regent.agent.engine.postgres;

import dev.regent.agent.engine.postgres.job.Waits;
import java.time.Duration;

/** Keeps background checks from taking the CPUs while clients wait for a role change. */
final class QuietPeriod {
  /**
   * How long the quiet period lasts after a job of a role change. It covers the time in which the
   * ledger commits the decision that leads to the next job, and the clients' logins after the last
   * job.
   */
  private static final Duration AFTER_JOB = Duration.ofMillis(200);

  private final Waits waits;
  private volatile boolean isJobRunning;
  private volatile long jobEnded;

  QuietPeriod(Waits waits) {
    this.waits = waits;
    this.jobEnded = waits.now() - AFTER_JOB.toNanos();
  }

  void begin() {
    isJobRunning = true;
  }

  void endJob() {
    if (isJobRunning) {
      jobEnded = waits.now();
      isJobRunning = false;
    }
  }

  boolean lasts() {
    return isJobRunning || !waits.passed(jobEnded, AFTER_JOB);
  }
}
