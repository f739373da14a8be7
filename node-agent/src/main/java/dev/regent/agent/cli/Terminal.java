package dev.regent.agent.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.regent.agent.cli.terminal.EscapingStream;
import dev.regent.agent.cli.terminal.Text;
import java.io.Console;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * The surroundings of a command: its output streams, environment, directory and clock.
 *
 * @param interactive whether input and output are a terminal
 * @param directory the base of relative paths
 * @param nanoTime a monotonic clock
 */
public record Terminal(
    PrintStream out,
    PrintStream err,
    boolean interactive,
    Map<String, String> environment,
    Path directory,
    LongSupplier nanoTime) {

  private static final String HOME_AND_CLEAR = "\033[H\033[2J";

  /** Returns the terminal of this process. */
  public static Terminal ofProcess() {
    boolean interactive = isTerminal();
    return new Terminal(
        lossless(System.out, interactive),
        lossless(System.err, interactive),
        interactive,
        System.getenv(),
        Path.of(""),
        System::nanoTime);
  }

  /**
   * Returns a stream that prints UTF-8, unless the output is a terminal with a character set other
   * than ASCII. In the C locale, which cron uses, Java would print a question mark for each
   * non-ASCII letter.
   */
  private static PrintStream lossless(PrintStream stream, boolean interactive) {
    return interactive && !stream.charset().equals(StandardCharsets.US_ASCII)
        ? stream
        : new PrintStream(stream, true, UTF_8);
  }

  /** Returns the same terminal with control characters escaped in its output. */
  public Terminal escaping() {
    return new Terminal(
        EscapingStream.around(out),
        EscapingStream.around(err),
        interactive,
        environment,
        directory,
        nanoTime);
  }

  /** Prints lines, in colour if this terminal has colours. */
  public void print(Text text) {
    EscapingStream.behind(out).print(text.render(colour()));
  }

  /**
   * Prints a valid JSON document on one line. Replacing its line breaks is safe, because valid JSON
   * has them only as whitespace between tokens.
   */
  public void printJson(String json) {
    out.println(json.strip().replace('\r', ' ').replace('\n', ' '));
  }

  public void clearScreen() {
    EscapingStream.behind(out).print(HOME_AND_CLEAR);
  }

  /** Returns whether output should be in colour; see no-color.org. */
  public boolean colour() {
    return interactive
        && environment.getOrDefault("NO_COLOR", "").isEmpty()
        && !environment.getOrDefault("TERM", "dumb").equals("dumb");
  }

  /** Returns the width for tables: {@code COLUMNS} or 80 on a terminal, and otherwise no limit. */
  public int columns() {
    String said = environment.getOrDefault("COLUMNS", "");
    if (!interactive) {
      return Integer.MAX_VALUE;
    }
    return said.matches("[0-9]{2,4}") ? Integer.parseInt(said) : 80;
  }

  /** The console is a terminal only if neither input nor output is redirected. */
  private static boolean isTerminal() {
    return Optional.ofNullable(System.console()).filter(Console::isTerminal).isPresent();
  }

  /** Returns the same terminal with another standard output. */
  public Terminal printingTo(PrintStream other) {
    return new Terminal(other, err, interactive, environment, directory, nanoTime);
  }

  /** Returns the same terminal with one more environment variable. */
  public Terminal with(String variable, String value) {
    Map<String, String> more = new HashMap<>(environment);
    more.put(variable, value);
    return new Terminal(out, err, interactive, more, directory, nanoTime);
  }

  /** Returns the path of a file in the user's own configuration directory. */
  public Path personal(String name) {
    return Path.of(environment.getOrDefault("HOME", "/"), ".config", "regent", name);
  }

  /** Returns the user and host that the history records, such as {@code ann@db1}. */
  public String person() {
    String name = System.getProperty("user.name", "unknown-user") + "@" + host();
    return name.replaceAll("\\p{Cntrl}", "?").substring(0, Math.min(100, name.length()));
  }

  private static String host() {
    try {
      return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
    } catch (IOException notLinux) {
      return "unknown-host";
    }
  }
}
