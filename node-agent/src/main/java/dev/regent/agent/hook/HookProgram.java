package dev.regent.agent.hook;

import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.HookResult;
import dev.regent.protocol.NodeId;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A program of the operator's. Its output goes to the log.
 *
 * @param hook its key in the configuration
 * @param limit after which it is killed, with its children
 */
record HookProgram(String hook, Path file, Duration limit, NodeId self, DatabaseName database) {
  private static final Logger LOG = LoggerFactory.getLogger(HookProgram.class);

  /** Runs it to its end; an interrupt kills it. */
  HookResult run(List<String> arguments, Map<String, String> environment)
      throws InterruptedException {
    List<String> command = Stream.concat(Stream.of(file.toString()), arguments.stream()).toList();
    String words = String.join(" ", command);
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().putAll(environment);
    builder
        .environment()
        .putAll(
            Map.of(
                "REGENT_HOOK",
                hook,
                "REGENT_NODE",
                self.name(),
                "REGENT_DATABASE",
                database.name()));
    try {
      return await(builder.start(), words);
    } catch (IOException failed) {
      return result(false, "%s did not start: %s".formatted(words, failed.getMessage()));
    }
  }

  private HookResult await(Process process, String words) throws InterruptedException, IOException {
    try {
      process.getOutputStream().close();
      // Reading a pipe holds a carrier, and jobs and looks need those.
      Thread.ofPlatform().daemon().name("hook-output").start(() -> log(process));
      return process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)
          ? result(
              process.exitValue() == 0, "%s ended with %d".formatted(words, process.exitValue()))
          : result(false, "%s did not end within %d s".formatted(words, limit.toSeconds()));
    } finally {
      if (process.isAlive()) {
        // The parent first: a shell would go on to its next line.
        List<ProcessHandle> children = process.descendants().toList();
        process.toHandle().destroyForcibly();
        children.forEach(ProcessHandle::destroyForcibly);
      }
    }
  }

  private HookResult result(boolean succeeded, String outcome) {
    LOG.info("hook={} database={} {}", hook, database, outcome);
    return new HookResult(self, hook, succeeded, outcome);
  }

  private void log(Process process) {
    try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
      output.lines().forEach(line -> LOG.info("{}: {}", file.getFileName(), line));
    } catch (IOException | UncheckedIOException ended) {
      LOG.info("{}: no more output: {}", file.getFileName(), ended.getMessage());
    }
  }
}
