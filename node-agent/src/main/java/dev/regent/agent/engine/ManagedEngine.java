package dev.regent.agent.engine;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;

/**
 * An {@link Engine} with additional housekeeping methods, which the daemon calls and the agent does
 * not.
 */
public interface ManagedEngine extends Engine {
  /** Returns this node's warnings, which its checks set and clear. */
  Warnings warnings();

  /**
   * Deletes the old data directories that were set aside more than {@code retention} ago (D1). It
   * does nothing while a job is running, and never delays a job.
   */
  void expireKept(Duration retention, Instant now) throws IOException;
}
