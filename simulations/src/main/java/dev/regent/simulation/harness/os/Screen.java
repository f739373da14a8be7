package dev.regent.simulation.harness.os;

import dev.regent.agent.cli.Terminal;
import java.io.Console;
import java.util.Optional;

/** Prints a command's results to standard output, and its progress to standard error. */
public final class Screen {
  private final Terminal terminal;
  private final boolean isWatched;
  private boolean hasStatus;

  public Screen(Terminal terminal) {
    this.terminal = terminal;
    this.isWatched = Optional.ofNullable(System.console()).filter(Console::isTerminal).isPresent();
  }

  /** Prints one line of progress. */
  public synchronized void say(String line) {
    erase();
    terminal.err().println("regent: " + line);
  }

  /** Prints several lines of progress, each of which must end with a newline. */
  public synchronized void lines(String text) {
    erase();
    terminal.err().print(text);
    terminal.err().flush();
  }

  /** Prints the command's result. */
  public synchronized void print(String text) {
    erase();
    terminal.out().print(text);
    terminal.out().flush();
  }

  /** Shows a line that the next output replaces, but only on an interactive terminal. */
  public synchronized void status(String line) {
    if (isWatched) {
      erase();
      terminal.err().print(line);
      terminal.err().flush();
      hasStatus = true;
    }
  }

  private void erase() {
    if (hasStatus) {
      terminal.err().print("\r\u001b[K");
      hasStatus = false;
    }
  }
}
