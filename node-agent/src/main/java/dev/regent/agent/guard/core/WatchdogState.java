package dev.regent.agent.guard.core;

import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.Token;
import java.util.Optional;

/** The state of the kernel watchdog, according to the last operation on its device (H4). */
public sealed interface WatchdogState {
  /** The watchdog is not counting, because it was never opened or has been stopped. */
  record Resting() implements WatchdogState {}

  /**
   * The watchdog was fed while this token was armed.
   *
   * @param expiry when the kernel resets the machine
   */
  record Fed(Token token, MonotonicTime expiry) implements WatchdogState {}

  /**
   * The watchdog could not be fed or stopped.
   *
   * @param expiry when the kernel resets the machine anyway, because of an earlier feed
   */
  record Unavailable(String reason, Optional<MonotonicTime> expiry) implements WatchdogState {}

  /** Returns when the kernel resets the machine, or nothing if the watchdog is not counting. */
  default Optional<MonotonicTime> resetsAt() {
    return switch (this) {
      case Resting() -> Optional.empty();
      case Fed(Token token, MonotonicTime expiry) -> Optional.of(expiry);
      case Unavailable(String reason, Optional<MonotonicTime> expiry) -> expiry;
    };
  }

  /** Returns a description for the log, which does not change from one feed to the next. */
  default String text() {
    return switch (this) {
      case Resting() -> "resting";
      case Fed(Token token, MonotonicTime expiry) -> "fed token=" + token;
      case Unavailable(String reason, Optional<MonotonicTime> expiry) ->
          "unavailable reason=" + reason;
    };
  }
}
