package dev.regent.agent.engine;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;

/** An engine as its daemon has it: what the core asks, and housekeeping. */
public interface ManagedEngine extends Engine {
  /** Where whoever checks something of this node says what it found. */
  Warnings warnings();

  /**
   * Deletes what was kept aside for longer than {@code retention} (D1). No job waits for it, nor it
   * for a job: while one runs it does nothing.
   */
  void expireKept(Duration retention, Instant now) throws IOException;
}
