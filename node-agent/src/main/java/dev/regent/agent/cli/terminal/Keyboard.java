package dev.regent.agent.cli.terminal;

import java.time.Duration;
import java.util.Optional;

/** Reads single key presses, without echo and without waiting for Enter. */
public interface Keyboard extends AutoCloseable {
  /** Returns the next key, or nothing if none is pressed in time. */
  Optional<Character> next(Duration patience);

  /** Restores the terminal's settings. */
  @Override
  void close();

  /** Opens a keyboard. */
  @FunctionalInterface
  interface Source {
    /** Returns the keyboard, or nothing if there is no terminal. */
    Optional<Keyboard> open();
  }
}
