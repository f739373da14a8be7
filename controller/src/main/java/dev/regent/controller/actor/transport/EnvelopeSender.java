package dev.regent.controller.actor.transport;

import dev.regent.protocol.message.Bundle;
import dev.regent.protocol.message.Envelope;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Passes the envelopes for one node to the transport. It is thread-safe, never blocks and drops
 * nothing, but envelopes from different threads may be reordered.
 */
@FunctionalInterface
public interface EnvelopeSender {
  /**
   * The largest number of envelopes in one {@link Bundle}, which has to fit into one frame of
   * Akka's transport (see regent-akka.conf). A message that carries large settings travels alone.
   */
  int MOST = 16;

  void send(Envelope envelope);

  /**
   * Returns a sender without a delay of its own. It batches only the envelopes that arrive while it
   * waits for the transport's thread.
   */
  static EnvelopeSender prompt(Executor transport, Consumer<Bundle> road) {
    return new Gathering(road, transport::execute);
  }

  /**
   * Returns a sender that batches envelopes for the time {@code hold}. With many databases, the
   * overhead of a message is several times the cost of its content.
   */
  static EnvelopeSender gathering(Duration hold, Consumer<Bundle> road) {
    // This avoids virtual threads. A stalled disk can block all their carrier threads, and the
    // lease renewals of healthy primaries wait in this queue.
    return new Gathering(
        road, CompletableFuture.delayedExecutor(hold.toNanos(), TimeUnit.NANOSECONDS)::execute);
  }

  /** Collects envelopes until the scheduled flush runs. */
  final class Gathering implements EnvelopeSender {
    private final Consumer<Bundle> road;
    private final Consumer<Runnable> departures;
    private final Queue<Envelope> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isLeaving = new AtomicBoolean();

    /**
     * Creates a sender with an empty queue.
     *
     * @param departures runs the given flush once, later, on any thread
     */
    Gathering(Consumer<Bundle> road, Consumer<Runnable> departures) {
      this.road = road;
      this.departures = departures;
    }

    @Override
    public void send(Envelope envelope) {
      waiting.add(envelope);
      if (isLeaving.compareAndSet(false, true)) {
        departures.accept(this::leave);
      }
    }

    // Sends the queued envelopes. An envelope that is queued from now on schedules a new flush,
    // even if this flush sends it.
    private void leave() {
      isLeaving.set(false);
      List<Envelope> bundle = new ArrayList<>(MOST);
      for (Envelope next = waiting.poll(); next != null; next = waiting.poll()) {
        boolean isAlone = next.message().isBulky();
        if (isAlone) {
          flush(bundle);
        }
        bundle.add(next);
        if (isAlone || bundle.size() == MOST) {
          flush(bundle);
        }
      }
      flush(bundle);
    }

    private void flush(List<Envelope> bundle) {
      if (!bundle.isEmpty()) {
        road.accept(new Bundle(bundle));
        bundle.clear();
      }
    }
  }
}
