package dev.regent.agent.cli;

import java.io.Console;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Where a command runs: what it may print to and look at.
 *
 * @param interactive whether input and output are a terminal
 * @param directory relative paths start here
 * @param nanoTime a clock that never jumps
 */
public record Terminal(
    PrintStream out,
    PrintStream err,
    boolean interactive,
    Map<String, String> environment,
    Path directory,
    LongSupplier nanoTime) {

  /** This process's own. */
  static Terminal ofProcess() {
    return new Terminal(
        System.out, System.err, isTerminal(), System.getenv(), Path.of(""), System::nanoTime);
  }

  /** Whether people watch who can see colours; see no-color.org. */
  public boolean colour() {
    return interactive
        && environment.getOrDefault("NO_COLOR", "").isEmpty()
        && !environment.getOrDefault("TERM", "dumb").equals("dumb");
  }

  /** How wide a table may be: {@code COLUMNS}, or 80 on a terminal. A script gets every column. */
  int columns() {
    String said = environment.getOrDefault("COLUMNS", "");
    if (!interactive) {
      return Integer.MAX_VALUE;
    }
    return said.matches("[0-9]{2,4}") ? Integer.parseInt(said) : 80;
  }

  /** A console exists only when nothing is redirected. */
  private static boolean isTerminal() {
    return Optional.ofNullable(System.console()).filter(Console::isTerminal).isPresent();
  }

  /** The same with another standard output. */
  Terminal printingTo(PrintStream other) {
    return new Terminal(other, err, interactive, environment, directory, nanoTime);
  }

  /** The same with one more variable in its environment. */
  Terminal with(String variable, String value) {
    Map<String, String> more = new HashMap<>(environment);
    more.put(variable, value);
    return new Terminal(out, err, interactive, more, directory, nanoTime);
  }

  /** A file among the person's own settings. */
  Path personal(String name) {
    return Path.of(environment.getOrDefault("HOME", "/"), ".config", "regent", name);
  }

  /** Who gives commands here, as {@code ann@db1}. */
  String person() {
    String name = System.getProperty("user.name", "somebody") + "@" + host();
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
