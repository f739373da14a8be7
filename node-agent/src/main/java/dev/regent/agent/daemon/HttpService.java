package dev.regent.agent.daemon;

import akka.actor.typed.ActorSystem;
import dev.regent.controller.actor.ClusterListener;
import dev.regent.controller.http.DatabaseAccess;
import dev.regent.controller.http.HttpOptions;
import dev.regent.controller.http.HttpServer;
import dev.regent.controller.task.EssentialThreads;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Binds the node's HTTP server on each new ActorSystem, and retries until that succeeds. */
final class HttpService implements ClusterListener {
  private static final Logger LOG = LoggerFactory.getLogger(HttpService.class);
  private static final Duration PAUSE = Duration.ofSeconds(1);
  private static final Duration TURN_INTERVAL = Duration.ofMillis(50);

  private final DatabaseAccess access;
  private final HttpOptions options;
  private final Turns turns;
  private final CompletableFuture<Void> first = new CompletableFuture<>();

  /**
   * Coordinates the use of the port with another process, the guard, which may listen on it too
   * (see {@link HealthHandover}). The default methods are for a port that is not shared.
   */
  interface Turns {
    Turns ALWAYS = new Turns() {};

    default boolean isReady() {
      return true;
    }

    default HttpServer.Sharing sharing() {
      return HttpServer.Sharing.NEVER;
    }

    default void bound(InetSocketAddress address) {}

    default void unbound() {}
  }

  HttpService(DatabaseAccess access, HttpOptions options, Turns turns) {
    this.turns = turns;
    this.access = access;
    this.options = options;
  }

  @Override
  public void up(ActorSystem<?> system) {
    if (turns.sharing() == HttpServer.Sharing.ALREADY) {
      // This is a platform thread, because on a virtual thread, loading Akka HTTP would occupy a
      // carrier thread that the agent needs.
      EssentialThreads.platform("http-start", () -> bindInTurn(system)).start();
    } else {
      bind(system);
    }
  }

  private void bindInTurn(ActorSystem<?> system) {
    try {
      while (!turns.isReady()) {
        LockSupport.parkNanos(TURN_INTERVAL.toNanos());
      }
      HttpServer.warmUp(system, access, options).toCompletableFuture().join();
      bind(system);
    } catch (Exception failure) {
      failed(system, failure);
    }
  }

  private void bind(ActorSystem<?> system) {
    try {
      var _ =
          HttpServer.start(system, access, options, turns.sharing())
              .whenComplete((binding, failure) ->
                  EssentialThreads.virtual(
                          "http-bound",
                          () -> {
                            if (failure == null) {
                              turns.bound(binding.localAddress());
                              first.complete(null);
                            } else {
                              failed(system, failure);
                            }
                          })
                      .start());
    } catch (Exception failure) {
      // Akka also throws checked exceptions that it does not declare, such as a timeout.
      failed(system, failure);
    }
  }

  private void failed(ActorSystem<?> system, Throwable failure) {
    LOG.error("no HTTP: {}", cause(failure).getMessage());
    first.completeExceptionally(failure);

    EssentialThreads.platform("http-retry", () -> retry(system)).start();
  }

  /** Tries again after a pause, unless the system has ended. Its successor then binds the port. */
  private void retry(ActorSystem<?> system) {
    LockSupport.parkNanos(PAUSE.toNanos());
    if (!system.getWhenTerminated().toCompletableFuture().isDone()) {
      up(system);
    }
  }

  @Override
  public void down(String name) {
    turns.unbound();
    LOG.warn("HTTP is down with {}", name);
  }

  /**
   * Waits for the first attempt to bind.
   *
   * @throws HttpServer.CannotListen if the address could not be bound
   */
  void requireFirst() {
    try {
      first.join();
    } catch (CompletionException failed) {
      if (cause(failed) instanceof HttpServer.CannotListen cannot) {
        throw cannot;
      }
      throw failed;
    }
  }

  private static Throwable cause(Throwable failure) {
    Throwable cause = failure;
    while (cause instanceof CompletionException && cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause;
  }
}
