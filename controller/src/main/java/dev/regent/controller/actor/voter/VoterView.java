package dev.regent.controller.actor.voter;

import dev.regent.controller.actor.metrics.VoterMetrics;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.state.DatabaseState;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Publishes a voter's current state, so that any thread can read it without asking the actor.
 *
 * <p>The view outlives the actor. While the voter is starting or restarting, the view holds no
 * state, only a text that says why the voter is down.
 */
public final class VoterView {
  private final AtomicReference<Snapshot> latest =
      new AtomicReference<>(new Snapshot.Down("starting"));
  private final List<Consumer<Snapshot>> subscribers = new CopyOnWriteArrayList<>();
  private final VoterMetrics measures = new VoterMetrics();

  /** A voter's state, or why it has none. */
  public sealed interface Snapshot {
    /** The voter is running. */
    record Up(VoterState state) implements Snapshot {}

    /** The voter is not running, and has lost all state that is not in its journal. */
    record Down(String why) implements Snapshot {}
  }

  /** Returns the metrics of the voter and of its node's agent, which outlast their restarts. */
  public VoterMetrics measures() {
    return measures;
  }

  /** Returns the latest snapshot. */
  public Snapshot snapshot() {
    return latest.get();
  }

  /** Returns the voter's state, if it is running. */
  public Optional<VoterState> state() {
    return switch (latest.get()) {
      case Snapshot.Up(var state) -> Optional.of(state);
      case Snapshot.Down down -> Optional.empty();
    };
  }

  /**
   * Passes each later snapshot to {@code subscriber}. It is called on the actor's thread, and must
   * not block.
   */
  public Subscription subscribe(Consumer<Snapshot> subscriber) {
    subscribers.add(subscriber);
    return () -> subscribers.remove(subscriber);
  }

  void up(VoterState state) {
    state.replica().accepted().ifPresent(measures.changes()::observe);
    publish(new Snapshot.Up(state));
  }

  void down(String why) {
    publish(new Snapshot.Down(why));
  }

  private void publish(Snapshot snapshot) {
    latest.set(snapshot);
    subscribers.forEach(subscriber -> subscriber.accept(snapshot));
  }

  /** Ends a subscription. */
  @FunctionalInterface
  public interface Subscription extends AutoCloseable {
    @Override
    void close();
  }

  /**
   * Blocks, without polling, until the voter has a state that meets the condition, or until the
   * thread is interrupted.
   */
  public void await(Predicate<DatabaseState> condition) {
    await(
        voter -> voter.replica().state().filter(condition).isPresent(),
        ChronoUnit.FOREVER.getDuration());
  }

  /**
   * Blocks until the voter meets the condition, the limit has passed, or the thread is interrupted.
   */
  public void await(Predicate<VoterState> condition, Duration limit) {
    CountDownLatch met = new CountDownLatch(1);
    Consumer<Snapshot> check =
        snapshot -> {
          if (snapshot instanceof Snapshot.Up(var voter) && condition.test(voter)) {
            met.countDown();
          }
        };
    try (Subscription _ = subscribe(check)) {
      check.accept(snapshot());
      var _ = met.await(TimeUnit.NANOSECONDS.convert(limit), TimeUnit.NANOSECONDS);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }
}
