package dev.regent.simulation.harness.os;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Runs this machine's tools, and kills those that exceed a time limit. */
public final class Shell {
  private static final Duration LIMIT = Duration.ofSeconds(20);

  private Shell() {}

  /** Returns whether the program is on the PATH. */
  public static boolean has(String program) {
    String path = System.getenv().getOrDefault("PATH", "/usr/sbin:/usr/bin:/sbin:/bin");
    return Stream.of(path.split(":", -1))
        .anyMatch(directory -> Files.isExecutable(Path.of(directory, program)));
  }

  /** Runs a command on the user's terminal without a time limit, and returns its exit code. */
  public static int interactive(List<String> command) {
    try {
      return new ProcessBuilder(command).inheritIO().start().waitFor();
    } catch (IOException failed) {
      throw new DrillFailed(
          "%s cannot be run: %s".formatted(String.join(" ", command), failed.getMessage()), failed);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new DrillFailed("interrupted", stop);
    }
  }

  /** Runs a command, and returns its output. */
  public static String run(List<String> command) {
    return run(command, "");
  }

  /**
   * Runs a command, and returns its output.
   *
   * @param input the command's standard input
   * @throws DrillFailed with the command's output, if it fails
   */
  public static String run(List<String> command, String input) {
    return run(String.join(" ", command), command, input, LIMIT);
  }

  /**
   * Runs a command with the given time limit, and returns its output.
   *
   * @param what describes the command in an error message
   * @param limit the time after which the command is killed
   * @throws DrillFailed with the command's output, if it fails
   */
  public static String run(String what, List<String> command, String input, Duration limit) {
    Result result = attempt(what, command, input, limit);
    if (result.code() != 0) {
      throw new DrillFailed(
          "%s ended with %d: %s".formatted(what, result.code(), result.output().strip()));
    }
    return result.output();
  }

  /** A command's exit code, and its standard output and error together. */
  public record Result(int code, String output) {}

  /** Runs a command that may fail. It is killed after the limit. */
  public static Result attempt(String what, List<String> command, String input, Duration limit) {
    try {
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      var _ =
          process
              .onExit()
              .orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS)
              .exceptionally(_ -> process.destroyForcibly());
      try (var standardInput = process.getOutputStream()) {
        standardInput.write(input.getBytes(StandardCharsets.UTF_8));
      }
      String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      return new Result(process.waitFor(), said);
    } catch (IOException failed) {
      throw new DrillFailed("%s cannot be run: %s".formatted(what, failed.getMessage()), failed);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new DrillFailed("interrupted while running " + what, stop);
    }
  }
}
