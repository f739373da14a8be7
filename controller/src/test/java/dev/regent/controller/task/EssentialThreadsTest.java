package dev.regent.controller.task;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
class EssentialThreadsTest {
  @Test
  void onlyTheUnwantedDeathOfAnEssentialThreadEndsTheDaemon() throws InterruptedException {
    List<String> exits = new CopyOnWriteArrayList<>();
    Runnable broken =
        () -> {
          throw new IllegalStateException("broken");
        };
    Runnable closed =
        () -> {
          Thread.currentThread().interrupt();
          broken.run();
        };
    var before = Thread.getDefaultUncaughtExceptionHandler();
    EssentialThreads.supervise(exits::add);
    try {
      for (Thread thread :
          List.of(
              EssentialThreads.platform("loop", broken),
              EssentialThreads.virtual("step", broken),
              EssentialThreads.platform("closed", closed),
              EssentialThreads.virtual("closed", closed),
              Thread.ofPlatform().name("request").unstarted(broken))) {
        thread.start();
        thread.join();
      }
    } finally {
      Thread.setDefaultUncaughtExceptionHandler(before);
    }

    assertThat(exits)
        .containsExactly(
            "it cannot work without its task loop", "it cannot work without its task step");
  }
}
