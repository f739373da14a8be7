package dev.regent.simulation.harness.os;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class ShutdownHookTest {
  @Test
  void aShutdownWaitsForTheCleanupThatHasBegun() throws IOException {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    Process child =
        new ProcessBuilder(
                java, "-cp", System.getProperty("java.class.path"), Child.class.getName())
            .redirectErrorStream(true)
            .start();

    assertThat(child.inputReader().readAllLines()).contains("finished in main");
  }

  /** Begins the JVM's shutdown in the middle of its cleanup, as a signal would. */
  static final class Child {
    private Child() {}

    public static void main(String[] arguments) {
      ShutdownHook.watch(
              () -> {
                Thread.ofPlatform().start(() -> Runtime.getRuntime().exit(0));
                while (Thread.getAllStackTraces().keySet().stream()
                    .noneMatch(thread -> thread.getName().equals(ShutdownHook.THREAD))) {
                  Thread.onSpinWait();
                }
                System.out.println("finished in " + Thread.currentThread().getName());
              })
          .close();
    }
  }
}
