package dev.regent.agent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.ToIntFunction;

/** Runs the program within the test. Every run fails if its output contains Java notation. */
public final class Cli {
  private Cli() {}

  /** What a run printed, and its exit code. */
  public record Run(int code, String out, String err) {}

  public static Run run(String... words) {
    return run(Map.of(), Path.of("/nonexistent"), words);
  }

  public static Run run(Map<String, String> environment, Path directory, String... words) {
    return run(System::nanoTime, environment, directory, words);
  }

  /** Runs a command with this clock. */
  public static Run run(LongSupplier nanoTime, String... words) {
    return run(nanoTime, Map.of(), Path.of("/nonexistent"), words);
  }

  /** Runs a command that the test has constructed, with environment variables. */
  public static Run run(
      SubCommand command, Map<String, String> environment, Path directory, String... words) {
    return capture(
        System::nanoTime,
        environment,
        directory,
        terminal -> command.run(List.of(words), terminal));
  }

  /** Runs a command that the test has constructed. */
  public static Run run(SubCommand command, Path directory, String... words) {
    return capture(
        System::nanoTime, Map.of(), directory, terminal -> command.run(List.of(words), terminal));
  }

  private static Run run(
      LongSupplier nanoTime, Map<String, String> environment, Path directory, String... words) {
    return capture(
        nanoTime,
        environment,
        directory,
        terminal -> new CommandLine(SubCommands.all()).run(List.of(words), terminal));
  }

  private static Run capture(
      LongSupplier nanoTime,
      Map<String, String> environment,
      Path directory,
      ToIntFunction<Terminal> program) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    int code =
        program.applyAsInt(
            new Terminal(
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8),
                false,
                environment,
                directory,
                nanoTime));
    Run run =
        new Run(code, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    assertThat(JavaLeaks.in(run.out() + run.err()))
        .as("Java notation in %s%s", run.out(), run.err())
        .isEmpty();
    return run;
  }
}
