package dev.regent.agent.service.hook;

import dev.regent.agent.linux.process.Priority;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.HookResult;
import dev.regent.protocol.NodeId;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A hook program that the operator has configured. Its output goes to the log.
 *
 * @param hook the hook's key in the configuration
 * @param user the value of {@code hook-user}; see {@link HookUser}
 * @param limit the time after which the program and its children are killed
 */
record HookProgram(
    String hook,
    Path file,
    Optional<String> user,
    Duration limit,
    NodeId self,
    DatabaseName database) {
  private static final Logger LOG = LoggerFactory.getLogger(HookProgram.class);
  private static final int LONGEST_LINE = 4096;

  /** Runs the program and waits for it to exit. An interrupt kills it. */
  HookResult run(List<String> arguments, Map<String, String> environment)
      throws InterruptedException {
    List<String> command = Stream.concat(Stream.of(file.toString()), arguments.stream()).toList();
    String words = String.join(" ", command);
    try {
      return await(start(command, environment), words);
    } catch (NoSuchFileException missing) {
      return result(false, "%s did not start: there is no such file".formatted(words));
    } catch (IOException failed) {
      return result(false, "%s did not start: %s".formatted(words, failed.getMessage()));
    }
  }

  /**
   * Like {@link #run}, but an interrupt ends only the wait. A daemon that stops must not kill the
   * program that announces the stop.
   */
  HookResult runToEnd(List<String> arguments, Map<String, String> environment)
      throws InterruptedException {
    FutureTask<HookResult> call = new FutureTask<>(() -> run(arguments, environment));
    Thread.ofPlatform().daemon().name("hook-call").start(call);
    try {
      return call.get();
    } catch (ExecutionException bug) {
      throw new IllegalStateException("cannot run the hook " + hook, bug.getCause());
    }
  }

  private Process start(List<String> command, Map<String, String> environment) throws IOException {
    HookUser runner = HookUser.of(file, user);
    runner.warning().ifPresent(warning -> LOG.warn("{}", warning));
    List<String> prefix = runner.account().detachedPrefix();
    ProcessBuilder builder =
        Priority.ordinary(Stream.concat(prefix.stream(), command.stream()).toList());
    builder.environment().putAll(runner.variables());
    builder.environment().putAll(environment);
    builder.environment().put("REGENT_HOOK", hook);
    builder.environment().put("REGENT_NODE", self.name());
    builder.environment().put("REGENT_DATABASE", database.name());
    return builder.redirectErrorStream(true).start();
  }

  private HookResult await(Process process, String words) throws InterruptedException, IOException {
    try {
      process.getOutputStream().close();
      // Use a platform thread. Reading a pipe on a virtual thread would block a carrier thread,
      // which jobs and probes need.
      Thread.ofPlatform().daemon().name("hook-output").start(() -> log(process));
      return process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)
          ? result(
              process.exitValue() == 0, "%s ended with %d".formatted(words, process.exitValue()))
          : result(false, "%s did not end within %d s".formatted(words, limit.toSeconds()));
    } finally {
      if (process.isAlive()) {
        // Kill the parent first, because a shell would otherwise run its next command.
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
      StringBuilder line = new StringBuilder();
      for (int next = output.read(); next >= 0 || !line.isEmpty(); next = output.read()) {
        boolean ends = next < 0 || next == '\n';
        if (!ends) {
          line.append((char) next);
        }
        if (ends || line.length() == LONGEST_LINE) {
          LOG.info("{}: {}", file.getFileName(), line.toString());
          line.setLength(0);
        }
      }
    } catch (IOException ended) {
      LOG.info("{}: no more output: {}", file.getFileName(), ended.getMessage());
    }
  }
}
