package dev.regent.agent.cli.terminal;

import java.io.Console;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** The keyboard of this process's terminal, set up with {@code stty}, which every Linux has. */
public final class TtyKeyboard implements Keyboard {
  private static final Path TERMINAL = Path.of("/dev/tty");

  /** With these settings, a read times out after 0.2 seconds, and Ctrl-C still ends the program. */
  private static final List<String> AT_ONCE = List.of("-icanon", "-echo", "min", "0", "time", "2");

  private final String before;
  private final InputStream input;
  private final Thread atExit;

  private TtyKeyboard(String before, InputStream input) {
    this.before = before;
    this.input = input;
    this.atExit = new Thread(this::restore);
    Runtime.getRuntime().addShutdownHook(atExit);
  }

  public static Optional<Keyboard> open() {
    if (Optional.ofNullable(System.console()).filter(Console::isTerminal).isEmpty()) {
      return Optional.empty();
    }
    try {
      String before = stty(List.of("-g"));
      stty(AT_ONCE);
      return Optional.of(new TtyKeyboard(before, new FileInputStream(TERMINAL.toFile())));
    } catch (IOException noTerminal) {
      return Optional.empty();
    }
  }

  private static String stty(List<String> words) throws IOException {
    String[] command = new String[words.size() + 1];
    command[0] = "stty";
    System.arraycopy(words.toArray(), 0, command, 1, words.size());
    Process process =
        new ProcessBuilder(command)
            .redirectInput(TERMINAL.toFile())
            .redirectErrorStream(true)
            .start();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    try {
      if (process.waitFor() != 0) {
        throw new IOException(Arrays.toString(command) + ": " + said.strip());
      }
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
    return said.strip();
  }

  @Override
  public Optional<Character> next(Duration patience) {
    long end = System.nanoTime() + patience.toNanos();
    try {
      int key = input.read();
      while (key < 0 && System.nanoTime() < end) {
        key = input.read();
      }
      return key < 0 ? Optional.empty() : Optional.of((char) key);
    } catch (IOException gone) {
      throw new UncheckedIOException(gone);
    }
  }

  private void restore() {
    try {
      stty(List.of(before));
    } catch (IOException gone) {
      // The terminal is gone, so there is nothing to restore.
    }
  }

  @Override
  public void close() {
    restore();
    Runtime.getRuntime().removeShutdownHook(atExit);
    try {
      input.close();
    } catch (IOException closed) {
      throw new UncheckedIOException(closed);
    }
  }
}
