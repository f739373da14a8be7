package dev.regent.simulation.bench.fleet;

import dev.regent.simulation.harness.os.DrillFailed;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The running process that simulates the data nodes ({@link HostsMain}), and the progress that it
 * last printed.
 */
final class HostsProcess implements AutoCloseable {
  private final Process process;
  private final AtomicReference<Optional<FleetProgress>> latest =
      new AtomicReference<>(Optional.empty());

  private HostsProcess(Process process) {
    this.process = process;
    Thread.ofPlatform().daemon().name("simulated-hosts").start(this::listen);
  }

  /**
   * Starts the process.
   *
   * @param log the file that receives its standard error
   */
  static HostsProcess start(List<String> command, Path log) throws IOException {
    return new HostsProcess(
        new ProcessBuilder(command)
            .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()))
            .start());
  }

  private void listen() {
    try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
      for (String line = output.readLine(); line != null; line = output.readLine()) {
        FleetProgress.parse(line).ifPresent(progress -> latest.set(Optional.of(progress)));
      }
    } catch (IOException gone) {
      // The process has exited, which progress() reports.
    }
  }

  /**
   * Returns the latest progress.
   *
   * @throws DrillFailed if the process has exited
   */
  Optional<FleetProgress> progress() {
    if (!process.isAlive()) {
      throw new DrillFailed("the simulated nodes ended with %d".formatted(process.exitValue()));
    }
    return latest.get();
  }

  long pid() {
    return process.pid();
  }

  /** Powers off the simulated node a. */
  void strike() {
    try {
      process.getOutputStream().write((HostsMain.STRIKE + "\n").getBytes(StandardCharsets.UTF_8));
      process.getOutputStream().flush();
    } catch (IOException gone) {
      throw new UncheckedIOException("the simulated nodes hear nothing", gone);
    }
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }
}
