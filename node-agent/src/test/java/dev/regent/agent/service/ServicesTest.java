package dev.regent.agent.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.service.pooler.TestReport;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.report.NodeReport;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ServicesTest {
  private static final DatabaseName ORDERS = new DatabaseName("orders");
  private static final DatabaseName ACCOUNTS = new DatabaseName("accounts");

  private final Services services = new Services();
  private final List<String> calls = new CopyOnWriteArrayList<>();

  /** Records its calls, and runs one loop that waits for an interrupt. */
  private class Recorder implements Service {
    private final String name;
    private final CompletableFuture<Thread> thread = new CompletableFuture<>();

    Recorder(String name) {
      this.name = name;
    }

    @Override
    public void start(Tasks tasks) {
      calls.add("start " + name);
      thread.complete(tasks.run(name, ServicesTest::awaitInterrupt));
    }

    @Override
    public void report(NodeReport report) {
      calls.add("report " + name);
    }

    @Override
    public void close() {
      calls.add("close " + name);
    }

    Thread thread() {
      return thread.join();
    }
  }

  @AfterEach
  void close() {
    services.close();
  }

  @Test
  void servicesAreClosedOnceInTheReverseOrderOfTheirStart() {
    services.start(new Recorder("a"));
    services.start(ORDERS, new Recorder("b"));
    services.start(new Recorder("c"));

    services.close();
    services.close();

    assertThat(calls)
        .containsExactly("start a", "start b", "start c", "close c", "close b", "close a");
  }

  @Test
  void aServiceWhoseStartFailsIsStoppedAndTheEarlierOnesKeepRunning() {
    Recorder earlier = new Recorder("earlier");
    Recorder broken =
        new Recorder("broken") {
          @Override
          public void start(Tasks tasks) {
            super.start(tasks);
            throw new IllegalStateException("no start");
          }
        };
    services.start(earlier);

    assertThatThrownBy(() -> services.start(ORDERS, broken)).hasMessage("no start");

    assertThat(calls).containsExactly("start earlier", "start broken", "close broken");
    assertThat(services.find(ORDERS, Recorder.class)).isEmpty();
    TestNode.await(() -> !broken.thread().isAlive(), "the end of the thread");
    assertThat(earlier.thread().isAlive()).isTrue();
  }

  @Test
  void closingEndsEveryKindOfTask() {
    Set<Thread> threads = ConcurrentHashMap.newKeySet();
    Runnable loop =
        () -> {
          threads.add(Thread.currentThread());
          awaitInterrupt();
        };
    services.start(tasks -> {
      tasks.every("periodic", Duration.ofHours(1), () -> threads.add(Thread.currentThread()));
      tasks.run("platform", loop);
      tasks.runVirtual("virtual", loop);
    });
    TestNode.await(() -> threads.size() == 3, "the start of the threads");

    services.close();

    TestNode.await(() -> threads.stream().noneMatch(Thread::isAlive), "the end of the threads");
  }

  @Test
  void noTaskStartsAfterTheClose() {
    var kept = new CompletableFuture<Tasks>();
    services.start(kept::complete);
    services.close();

    assertThat(kept.join().run("late", () -> {}).getState()).isEqualTo(Thread.State.NEW);
  }

  @Test
  void neitherAHangingTaskNorAFailingCloseKeepsAnotherServiceOpen() {
    var released = new CompletableFuture<Boolean>();
    services.start(new Recorder("a"));
    services.start(
        new Service() {
          @Override
          public void start(Tasks tasks) {
            tasks.run("hanging", released::join);
          }

          @Override
          public void close() {
            throw new IllegalStateException("no close");
          }
        });

    services.close();
    released.complete(true);

    assertThat(calls).containsExactly("start a", "close a");
  }

  @Test
  void reportsAndSearchesReachOnlyTheServicesOfTheirDatabase() {
    Recorder ofOrders = new Recorder("orders");
    services.start(new Recorder("node"));
    services.start(ACCOUNTS, new Recorder("accounts"));
    services.start(ORDERS, ofOrders);
    calls.clear();

    services.report(ORDERS, TestReport.primary(new NodeId("a"), 1).build());

    assertThat(calls).containsExactly("report orders");
    assertThat(services.find(ORDERS, Recorder.class)).containsSame(ofOrders);
  }

  private static void awaitInterrupt() {
    while (!Thread.currentThread().isInterrupted()) {
      LockSupport.park();
    }
  }
}
