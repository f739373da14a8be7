package dev.regent.agent.daemon;

import dev.regent.agent.engine.Warnings;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.report.NodeReport;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.BlockingDeque;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells a program of the operator's which role this node's server has, as Patroni's callback does.
 *
 * <p><b>Guarantees.</b> Nothing waits for the program. One runs at a time, and the last role is
 * always told; one that was over before its turn came may be left out.
 */
final class RoleHook {
  private static final Logger LOG = LoggerFactory.getLogger(RoleHook.class);
  private static final String WARNING = "hook";

  private final Path program;
  private final DatabaseName database;
  private final Warnings warnings;
  private final Duration limit;
  private final BlockingDeque<Role> changes = new LinkedBlockingDeque<>();
  private Optional<Role> seen = Optional.empty();

  /** What a server is to its clients. */
  enum Role {
    PRIMARY,
    STANDBY,
    STOPPED
  }

  /**
   * Of one server.
   *
   * @param limit after which the program is ended
   */
  RoleHook(Path program, DatabaseName database, Warnings warnings, Duration limit) {
    this.program = program;
    this.database = database;
    this.warnings = warnings;
    this.limit = limit;
  }

  /** Runs the program from now on. */
  Thread start() {
    return Thread.ofPlatform().daemon().name("hook-" + database).start(this::run);
  }

  /** Takes the agent's newest report; returns at once. */
  synchronized void report(NodeReport report) {
    Optional<Role> now = role(report);
    if (now.isPresent() && !now.equals(seen)) {
      seen = now;
      changes.add(now.get());
    }
  }

  /** Empty while it is on its way from one to another. */
  static Optional<Role> role(NodeReport report) {
    return switch (report.postgres().status()) {
      case PRIMARY ->
          report.isWritable() && report.open() ? Optional.of(Role.PRIMARY) : Optional.empty();
      case STANDBY -> Optional.of(Role.STANDBY);
      case STOPPED, ABSENT -> Optional.of(Role.STOPPED);
      case DYING, STARTING, STALLED, UNRESPONSIVE -> Optional.empty();
    };
  }

  private void run() {
    Optional<Role> told = Optional.empty();
    try {
      while (true) {
        Role next = changes.take();
        while (!changes.isEmpty()) {
          next = changes.take();
        }
        if (!told.equals(Optional.of(next))) {
          told = Optional.of(next);
          warnings.set(WARNING, tell(next));
        }
      }
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
  }

  /** What went wrong, as a sentence. */
  private Optional<String> tell(Role role) throws InterruptedException {
    // Callbacks that were written for Patroni compare with its word.
    String word = role == Role.STANDBY ? "replica" : role.name().toLowerCase(Locale.ROOT);
    List<String> command = List.of(program.toString(), "on_role_change", word, database.name());
    String words = String.join(" ", command);
    try {
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      process.getOutputStream().close();
      Thread reader = Thread.startVirtualThread(() -> log(process.getInputStream()));
      if (!process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
        return Optional.of("%s did not end within %d s".formatted(words, limit.toSeconds()));
      }
      reader.join(Duration.ofSeconds(1));
      return process.exitValue() == 0
          ? Optional.empty()
          : Optional.of("%s ended with %d".formatted(words, process.exitValue()));
    } catch (IOException failed) {
      return Optional.of("%s did not start: %s".formatted(words, failed.getMessage()));
    }
  }

  private void log(InputStream output) {
    try (output) {
      new String(output.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .forEach(line -> LOG.info("{}: {}", program.getFileName(), line));
    } catch (IOException ended) {
      LOG.info("{}: no more output: {}", program.getFileName(), ended.getMessage());
    }
  }
}
