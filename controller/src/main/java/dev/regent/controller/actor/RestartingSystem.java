package dev.regent.controller.actor;

import akka.actor.typed.ActorSystem;
import dev.regent.controller.task.EssentialThreads;
import dev.regent.protocol.text.DurationFormat;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An actor system that is replaced by a new one in the same JVM whenever it terminates. It may
 * terminate because Akka Cluster has declared it dead (downed it), because a peer permanently
 * refuses its messages (has quarantined it), or because it has failed.
 */
final class RestartingSystem<T> implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RestartingSystem.class);
  private static final Duration PAUSE = Duration.ofMillis(200);
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(5);
  private static final Duration END_LIMIT = Duration.ofSeconds(5);

  private final Supplier<ActorSystem<T>> maker;
  private final List<ClusterListener> listeners = new CopyOnWriteArrayList<>();
  private volatile ActorSystem<T> current;
  private volatile boolean closed;

  /**
   * Starts the first actor system. If that fails, the exception is thrown and nothing is retried.
   */
  RestartingSystem(Supplier<ActorSystem<T>> maker) {
    this.maker = maker;
    this.current = maker.get();
    watch(current);
  }

  /** Starts the first actor system, retrying until that succeeds or the thread is interrupted. */
  static <T> RestartingSystem<T> eventually(Supplier<ActorSystem<T>> maker)
      throws InterruptedException {
    Duration pause = PAUSE;
    while (true) {
      try {
        return new RestartingSystem<>(maker);
      } catch (Exception | Error e) {
        // Akka also throws checked exceptions that it does not declare, such as a timeout.
        if (e instanceof InterruptedException stop) {
          throw stop;
        }
        LOG.error("The network layer could not start: {}", e.getMessage());
        Thread.sleep(pause);
        pause = min(pause.multipliedBy(2), LONGEST_PAUSE);
      }
    }
  }

  /** Returns the newest actor system, which may already be terminating. */
  ActorSystem<T> current() {
    return current;
  }

  /** Adds a listener, and notifies it of the current actor system at once. */
  void listen(ClusterListener listener) {
    listeners.add(listener);
    listener.up(current);
  }

  private void watch(ActorSystem<T> system) {
    var _ =
        system
            .getWhenTerminated()
            .whenComplete(
                (_, _) -> EssentialThreads.virtual("network-restart", () -> renew(system)).start());
  }

  private void renew(ActorSystem<T> ended) {
    if (closed) {
      return;
    }
    LOG.warn("The network layer {} stopped, and is restarted", ended.name());
    listeners.forEach(listener -> listener.down(ended.name()));
    Duration pause = PAUSE;
    while (!closed && !start(pause)) {
      pause = min(pause.multipliedBy(2), LONGEST_PAUSE);
    }
  }

  private boolean start(Duration pause) {
    try {
      Thread.sleep(pause);
      ActorSystem<T> next;
      synchronized (this) {
        if (closed) {
          return true;
        }
        next = maker.get();
        current = next;
      }
      watch(next);
      listeners.forEach(listener -> listener.up(next));
      LOG.info("The network layer {} is up again", next.name());
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return true;
    } catch (Exception | Error e) {
      // Retry even after running out of threads or memory, or this node would have no voter and no
      // HTTP server.
      LOG.error("The network layer could not restart, and is tried again: {}", e.getMessage());
      return false;
    }
  }

  private static Duration min(Duration a, Duration b) {
    return a.compareTo(b) <= 0 ? a : b;
  }

  /** Terminates the actor system without a restart, and waits a limited time for that. */
  @Override
  public void close() {
    // The lock waits for a restart that is under way, so that its system is the one to terminate.
    synchronized (this) {
      closed = true;
    }
    current.terminate();
    try {
      current
          .getWhenTerminated()
          .toCompletableFuture()
          .get(END_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (TimeoutException | java.util.concurrent.ExecutionException e) {
      LOG.warn(
          "The network layer {} did not stop within {}",
          current.name(),
          DurationFormat.of(END_LIMIT));
    }
  }
}
