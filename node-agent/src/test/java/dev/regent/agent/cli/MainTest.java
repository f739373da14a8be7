package dev.regent.agent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the program in a JVM of its own. */
class MainTest {
  @TempDir Path directory;

  /** Fails as the daemon's start can, after it has started a thread that keeps the JVM alive. */
  public static final class FailingCommand implements SubCommand {
    @Override
    public String name() {
      return "fail";
    }

    @Override
    public String summary() {
      return "Throw an exception or an error";
    }

    @Override
    public String usage() {
      return "regent fail exception|error|timeout";
    }

    @Override
    public int run(List<String> arguments, Terminal terminal) {
      Thread.ofPlatform().daemon(false).start(new Semaphore(0)::acquireUninterruptibly);
      if (arguments.contains("error")) {
        throw new LinkageError("the test's error");
      }
      if (arguments.contains("timeout")) {
        throwUndeclared(new TimeoutException("the test's timeout"));
      }
      throw new IllegalStateException("the test's exception\033[2J");
    }

    // The cast hides a checked exception from the compiler, which Scala code does not need to do.
    @SuppressWarnings("unchecked")
    private static <T extends Exception> void throwUndeclared(Exception checked) throws T {
      throw (T) checked;
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"exception", "error", "timeout"})
  void exitsWhenACommandFailsUnexpectedly(String kind) throws IOException, InterruptedException {
    Path services = Files.createDirectories(directory.resolve("META-INF/services"));
    Files.writeString(services.resolve(SubCommand.class.getName()), FailingCommand.class.getName());
    Path errors = directory.resolve("errors");
    String java = System.getProperty("java.home") + "/bin/java";
    String classPath = directory + ":" + System.getProperty("java.class.path");

    Process process =
        new ProcessBuilder(java, "-cp", classPath, Main.class.getName(), "fail", kind)
            .redirectError(errors.toFile())
            .start();
    try {
      assertThat(process.waitFor(Duration.ofSeconds(30))).as("the process has exited").isTrue();
      assertThat(process.exitValue()).isEqualTo(1);
      assertThat(errors)
          .content()
          .contains("the test's " + kind, "FailingCommand.run")
          .doesNotContain("\033");
    } finally {
      process.destroyForcibly();
    }
  }
}
