package dev.regent.agent.guard.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.controller.os.ChildJvm;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("process")
class GuardEnvironmentTest {
  /** Stands in for a daemon. */
  static void main() {
    try (GuardedNode node = GuardedNode.create()) {
      node.attach();
      System.out.println("the guard answers");
    }
  }

  @Test
  void theGuardStartsAlthoughTheDaemonsEnvironmentHasOptionsThatConflictWithItsOwn()
      throws IOException {
    ProcessBuilder daemon =
        new ProcessBuilder(
                ChildJvm.program("java"),
                "-cp",
                System.getProperty("java.class.path"),
                getClass().getName())
            .redirectErrorStream(true);
    daemon
        .environment()
        .putAll(
            Map.of(
                "JAVA_TOOL_OPTIONS",
                "-XX:+UseParallelGC",
                "JDK_JAVA_OPTIONS",
                "-XX:+UseParallelGC",
                "_JAVA_OPTIONS",
                "-Xms32m"));
    assertThat(daemon.start().inputReader().readAllAsString()).contains("the guard answers");
  }
}
