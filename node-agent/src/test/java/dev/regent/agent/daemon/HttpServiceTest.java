package dev.regent.agent.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import dev.regent.controller.http.HttpServer;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class HttpServiceTest {
  @Test
  @SuppressWarnings("NullAway") // No attempt gets as far as using the API or its options.
  void aStartThatFailsWithAnUndeclaredTimeoutIsRepeated() throws InterruptedException {
    CountDownLatch attempts = new CountDownLatch(2);
    HttpService.Turns starved =
        new HttpService.Turns() {
          @Override
          public HttpServer.Sharing sharing() {
            return HttpServer.Sharing.ALREADY;
          }

          @Override
          public boolean isReady() {
            attempts.countDown();
            return new scala.util.Failure<Boolean>(new TimeoutException("starved")).get();
          }
        };
    ActorSystem<String> system = ActorSystem.create(Behaviors.empty(), "starved");
    try {
      new HttpService(null, null, starved).up(system);

      assertThat(attempts.await(20, TimeUnit.SECONDS)).isTrue();
    } finally {
      system.terminate();
    }
  }
}
