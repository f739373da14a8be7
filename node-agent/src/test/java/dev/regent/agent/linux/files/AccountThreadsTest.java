package dev.regent.agent.linux.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.regent.controller.os.ChildJvm;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;

class AccountThreadsTest {
  private static final int CALLERS = 8;

  /** Waking a virtual thread may start a carrier thread, which inherits the waker's IDs. */
  @Test
  void virtualThreadsKeepRootsIdsAfterWorkAsAnotherUser() throws Exception {
    assumeThat(Account.isRoot()).as("only root acts for another user").isTrue();
    Process probe =
        new ProcessBuilder(
                ChildJvm.program("java"),
                "--enable-native-access=ALL-UNNAMED",
                "-Djdk.virtualThreadScheduler.parallelism=" + 2 * CALLERS,
                "-cp",
                System.getProperty("java.class.path"),
                Probe.class.getName())
            .redirectErrorStream(true)
            .start();
    String output = new String(probe.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

    assertThat(probe.waitFor()).as(output).isZero();
    assertThat(output).contains("IDs afterwards: [0:" + Account.SELF.gid() + "]");
  }

  /** Runs in a new JVM, which has no carrier threads yet. */
  static final class Probe {
    private static final Set<String> IDS = ConcurrentHashMap.newKeySet();
    private static final CountDownLatch ALL_WOKEN = new CountDownLatch(CALLERS);

    private Probe() {}

    public static void main(String[] arguments) throws InterruptedException {
      CountDownLatch release = new CountDownLatch(1);
      try (ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor()) {
        for (int i = 0; i < CALLERS; i++) {
          CountDownLatch working = new CountDownLatch(1);
          Callable<Boolean> caller = () -> call(working, release);
          var _ = callers.submit(caller);
          working.await();
        }
        release.countDown();
      }
      System.out.println("IDs afterwards: " + IDS);
    }

    /** Keeps its carrier busy afterwards, so that the other callers need new ones. */
    private static boolean call(CountDownLatch working, CountDownLatch release) throws IOException {
      try {
        AccountThreads.run(
            Account.UNPRIVILEGED,
            () -> {
              working.countDown();
              spinUntil(release);
              return true;
            });
        return IDS.add(SystemCalls.effectiveUid() + ":" + SystemCalls.effectiveGid());
      } finally {
        working.countDown();
        ALL_WOKEN.countDown();
        spinUntil(ALL_WOKEN);
      }
    }

    private static void spinUntil(CountDownLatch latch) {
      while (latch.getCount() > 0) {
        Thread.onSpinWait();
      }
    }
  }
}
