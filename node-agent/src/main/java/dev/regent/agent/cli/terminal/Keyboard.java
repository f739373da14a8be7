package dev.regent.agent.cli.terminal;

import java.time.Duration;
import java.util.Optional;

/** Keys that somebody presses, each at once and unseen. */
public interface Keyboard extends AutoCloseable {
  /** The next one; empty when none came in that time. */
  Optional<Character> next(Duration patience);

  /** The terminal is as before. */
  @Override
  void close();

  /** Where keys are read. */
  @FunctionalInterface
  interface Source {
    /** Empty where nobody has a keyboard. */
    Optional<Keyboard> open();
  }
}
