package dev.regent.simulation.command;

import dev.regent.agent.cli.Terminal;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.LongSupplier;

/**
 * A progress line at the bottom of a terminal, redrawn at most five times a second. It is not shown
 * if standard error is not a terminal. This class reads the clock, so that the simulation need not.
 */
final class ProgressBar {
  private static final long PAUSE = 200_000_000L;
  private static final String BACK = "\r\u001b[K";

  private final PrintStream err;
  private final LongSupplier clock;
  private final boolean shown;
  private final long began;
  private long drawn;
  private boolean visible;

  ProgressBar(PrintStream err, LongSupplier clock, boolean shown) {
    this.err = err;
    this.clock = clock;
    this.shown = shown;
    this.began = clock.getAsLong();
    this.drawn = began - PAUSE;
  }

  /**
   * Creates a progress bar for a run in this terminal.
   *
   * @param quiet whether to hide the bar because the output is meant for programs
   */
  static ProgressBar on(Terminal terminal, boolean quiet) {
    return new ProgressBar(terminal.err(), terminal.nanoTime(), !quiet && isWatched(terminal));
  }

  /** Returns whether this process's standard error is a terminal that can move its cursor. */
  private static boolean isWatched(Terminal terminal) {
    boolean isOwn = terminal.err().equals(System.err);
    boolean isDumb = terminal.environment().getOrDefault("TERM", "dumb").equals("dumb");
    return isOwn && !isDumb && isTerminal(Path.of("/proc/self/fd/2"));
  }

  static boolean isTerminal(Path descriptor) {
    try {
      String target = Files.readSymbolicLink(descriptor).toString();
      return target.matches("/dev/(pts/|tty|console).*");
    } catch (IOException notLinux) {
      return false;
    }
  }

  /**
   * Reports the current progress.
   *
   * @param unit the name of what is counted
   */
  void stands(String unit, Count count) {
    long now = clock.getAsLong();
    if (!shown || now - drawn < PAUSE) {
      return;
    }
    drawn = now;
    visible = true;
    err.print(
        BACK
            + ProgressText.of(
                new ProgressText.Stand(
                    unit,
                    count.done(),
                    count.total(),
                    now - began,
                    count.virtual(),
                    count.violations())));
    err.flush();
  }

  /**
   * The progress of a run.
   *
   * @param total the total amount of work, or 0 if it is unknown
   * @param virtual the simulated time in nanoseconds, or 0 for a run without simulated time
   */
  record Count(long done, long total, long virtual, long violations) {}

  /** Erases the line, before other output or at the end of the run. */
  void clear() {
    if (visible) {
      err.print(BACK);
      err.flush();
      visible = false;
    }
  }
}
