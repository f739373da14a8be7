package dev.regent.agent.guard.core;

import java.util.Optional;

/** The state of the PostgreSQL server that the guard started, as far as the guard knows. */
public sealed interface ServerProcess {
  /**
   * This guard has no server of its own. Its scan for the data directory's processes finds any
   * server that it did not start.
   */
  record None() implements ServerProcess {}

  /** This guard started the server in recovery and has not promoted it. It is not writable (H1). */
  record Recovering(long pid) implements ServerProcess {}

  /**
   * The server counts as writable. This guard may have sent the signal to promote, or was armed at
   * the end of a pause, during which an operator may have promoted the server.
   */
  record Promoted(long pid) implements ServerProcess {}

  /** Returns the postmaster's process ID, if there is a server. */
  default Optional<Long> postmaster() {
    return switch (this) {
      case None() -> Optional.empty();
      case Recovering(long pid) -> Optional.of(pid);
      case Promoted(long pid) -> Optional.of(pid);
    };
  }
}
