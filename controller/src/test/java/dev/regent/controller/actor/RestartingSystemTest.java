package dev.regent.controller.actor;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class RestartingSystemTest {
  @Test
  void aSystemThatCannotCreateItsThreadsIsStartedAgain() throws InterruptedException {
    AtomicInteger starts = new AtomicInteger();
    BlockingQueue<ActorSystem<?>> up = new LinkedBlockingQueue<>();
    try (RestartingSystem<String> renewed = new RestartingSystem<>(() -> start(starts))) {
      renewed.listen(
          new ClusterListener() {
            @Override
            public void up(ActorSystem<?> system) {
              up.add(system);
            }

            @Override
            public void down(String name) {
              // The test waits for the next ActorSystem.
            }
          });
      ActorSystem<?> first = up.take();
      first.terminate();
      assertThat(up.poll(20, TimeUnit.SECONDS)).isNotNull().isNotSameAs(first);
      assertThat(starts).hasValue(4);
    }
  }

  private static ActorSystem<String> start(AtomicInteger starts) {
    if (starts.incrementAndGet() == 2) {
      throw new OutOfMemoryError("unable to create native thread");
    }
    if (starts.get() == 3) {
      return new scala.util.Failure<ActorSystem<String>>(new TimeoutException("undeclared")).get();
    }
    return ActorSystem.create(Behaviors.empty(), "renewed");
  }
}
