package dev.regent.agent.engine;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;

/** An engine together with the housekeeping that only its daemon uses. */
public interface ManagedEngine extends Engine {
  /** Returns the warnings to which the checks of this node report. */
  Warnings warnings();

  /**
   * Deletes what has been set aside for longer than {@code retention} (D1). It does nothing while a
   * job is running, and never delays a job.
   */
  void expireKept(Duration retention, Instant now) throws IOException;
}
