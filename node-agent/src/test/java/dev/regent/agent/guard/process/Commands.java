package dev.regent.agent.guard.process;

import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Runs a command within a deadline. */
final class Commands {
  private Commands() {}

  /** Returns the error, or nothing if the exit code is 0. The command's output goes to the log. */
  static Optional<String> run(List<String> command, Duration deadline) {
    try {
      Process process =
          new ProcessBuilder(command)
              .redirectInput(new File("/dev/null"))
              .redirectOutput(ProcessBuilder.Redirect.INHERIT)
              .redirectError(ProcessBuilder.Redirect.INHERIT)
              .start();
      if (!process.waitFor(deadline.toMillis(), TimeUnit.MILLISECONDS)) {
        process.destroyForcibly();
        return Optional.of(command + " did not end within " + deadline);
      }
      int status = process.exitValue();
      return status == 0 ? Optional.empty() : Optional.of(command + " ended with " + status);
    } catch (IOException problem) {
      return Optional.of(command + " could not be run: " + problem.getMessage());
    } catch (InterruptedException never) {
      return Optional.of(command + " was interrupted");
    }
  }
}
