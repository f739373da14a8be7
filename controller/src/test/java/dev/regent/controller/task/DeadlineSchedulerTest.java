package dev.regent.controller.task;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorSystem;
import akka.actor.Cancellable;
import akka.testkit.javadsl.TestKit;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class DeadlineSchedulerTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final ActorSystem system =
      ActorSystem.create("timers", ConfigFactory.load("regent-akka.conf"));

  @AfterEach
  void stop() {
    TestKit.shutdownActorSystem(system);
  }

  @Test
  void aTimerNeverRingsEarlyAndCanBeCancelledUntilItRings() {
    TestKit probe = new TestKit(system);
    long start = System.nanoTime();
    Cancellable later = once(probe, Duration.ofHours(1));
    Cancellable soon = once(probe, Duration.ofMillis(50));

    probe.expectMsg(LIMIT, Duration.ofMillis(50));

    assertThat(system.scheduler()).isInstanceOf(DeadlineScheduler.class);
    assertThat(System.nanoTime() - start).isGreaterThanOrEqualTo(50_000_000);
    assertThat(List.of(soon.cancel(), later.cancel(), later.cancel()))
        .containsExactly(false, true, false);
  }

  private Cancellable once(TestKit probe, Duration delay) {
    return system
        .scheduler()
        .scheduleOnce(delay, probe.getRef(), delay, system.dispatcher(), probe.getRef());
  }

  @Test
  void aPeriodicTimerRepeats() {
    TestKit probe = new TestKit(system);
    system
        .scheduler()
        .scheduleAtFixedRate(
            Duration.ZERO,
            Duration.ofMillis(20),
            probe.getRef(),
            "tick",
            system.dispatcher(),
            probe.getRef());

    assertThat(probe.receiveN(3, LIMIT)).containsOnly("tick");
  }

  @Test
  void aMarkedTaskRunsWhenTheSystemStops() {
    CompletableFuture<Boolean> ran = new CompletableFuture<>();
    akka.actor.Scheduler.TaskRunOnClose task = () -> ran.complete(true);
    system.scheduler().scheduleOnce(Duration.ofHours(1), task, system.dispatcher());

    system.terminate();

    assertThat(ran).succeedsWithin(LIMIT);
  }
}
