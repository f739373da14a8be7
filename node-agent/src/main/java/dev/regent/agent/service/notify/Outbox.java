package dev.regent.agent.service.notify;

import dev.regent.agent.service.notify.core.Notification;
import dev.regent.controller.task.EssentialThreads;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers messages to one receiver in order, and repeats each until it is accepted. If the queue
 * is full, the oldest message is dropped. A message that the receiver refuses holds back only the
 * later messages with the same subject, which are those about the same occurrence of a problem.
 */
final class Outbox implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Outbox.class);
  private static final String INTERNAL_ERROR = "an internal error, which is in the daemon's log";
  private static final int MOST_WAITING = 500;
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(30);

  private final String name;
  private final Receiver receiver;
  private final Deque<OutgoingMessage> waiting = new ArrayDeque<>();
  private final Thread thread;
  private long added;
  private volatile Optional<String> error = Optional.empty();

  /** A webhook or a program. */
  interface Receiver {
    /** Returns why the message was not accepted, if it was not. */
    Optional<Undelivered> deliver(OutgoingMessage message) throws InterruptedException;
  }

  /**
   * Why a message did not arrive.
   *
   * @param refused whether the message itself may be the reason, so that others could arrive
   */
  record Undelivered(String why, boolean refused) {}

  Outbox(String name, Receiver receiver) {
    this.name = name;
    this.receiver = receiver;
    this.thread = EssentialThreads.platform("notify-" + name, this::run);
    thread.start();
  }

  String name() {
    return name;
  }

  synchronized List<Notification> waiting() {
    return waiting.stream().map(OutgoingMessage::content).toList();
  }

  synchronized void add(OutgoingMessage message) {
    if (waiting().stream().anyMatch(one -> one.id().equals(message.content().id()))) {
      return;
    }
    if (waiting.size() == MOST_WAITING) {
      OutgoingMessage oldest = waiting.removeFirst();
      LOG.warn(
          "Dropped the notification {} for {}, because too many are waiting",
          oldest.content().id(),
          name);
    }
    waiting.add(message);
    added++;
    notifyAll();
  }

  synchronized boolean isEmpty() {
    return waiting.isEmpty();
  }

  /** Discards what is waiting, such as a heartbeat that is no longer true. */
  synchronized void clear() {
    waiting.clear();
  }

  Optional<String> error() {
    return error.filter(_ -> !isEmpty());
  }

  /** Tries once to deliver a message, bypassing the queue, and returns the error if that fails. */
  Optional<String> test(OutgoingMessage message) {
    try {
      return attempt(message).map(Undelivered::why);
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
      return Optional.of("the daemon is stopping");
    }
  }

  private void run() {
    try {
      for (long failures = 0; ; ) {
        long seen = awaitMessages();
        error = deliverAll();
        failures = error.isPresent() ? failures + 1 : 0;
        pause(Duration.ofSeconds(Math.min(failures, LONGEST_PAUSE.toSeconds())), seen);
      }
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
  }

  /** Waits until a message is queued, and returns how many messages have ever been added. */
  private synchronized long awaitMessages() throws InterruptedException {
    while (waiting.isEmpty()) {
      wait();
    }
    return added;
  }

  /**
   * Pauses before a retry. A new message ends the pause, so that it need not wait for the retry of
   * a message that the receiver has refused.
   */
  private synchronized void pause(Duration length, long seen) throws InterruptedException {
    long end = System.nanoTime() + length.toNanos();
    for (long left = length.toNanos(); left > 0 && added == seen; left = end - System.nanoTime()) {
      TimeUnit.NANOSECONDS.timedWait(this, left);
    }
  }

  /**
   * Tries the waiting messages in order, and returns the last error. After a refusal, the other
   * messages with that subject are skipped. Any other failure ends the pass.
   */
  private Optional<String> deliverAll() throws InterruptedException {
    Set<String> refused = new HashSet<>();
    Optional<String> last = Optional.empty();
    for (var next = firstExcept(refused); next.isPresent(); next = firstExcept(refused)) {
      Optional<Undelivered> failure = deliver(next.get());
      if (failure.isEmpty()) {
        remove(next.get());
      } else if (failure.get().refused()) {
        refused.add(next.get().content().subject());
        last = failure.map(Undelivered::why);
      } else {
        return failure.map(Undelivered::why);
      }
    }
    return last;
  }

  /**
   * Delivers a message, and tries a shortened text if it is refused. Chat services refuse long
   * texts, and each has its own limit.
   */
  private Optional<Undelivered> deliver(OutgoingMessage message) throws InterruptedException {
    Optional<Undelivered> failure = attempt(message);
    Optional<OutgoingMessage> shorter =
        failure.filter(Undelivered::refused).flatMap(_ -> message.shortened());
    return shorter.isPresent() ? attempt(shorter.get()) : failure;
  }

  /** An internal error counts as a refusal, because the message may have caused it. */
  private Optional<Undelivered> attempt(OutgoingMessage message) throws InterruptedException {
    try {
      return receiver.deliver(message);
    } catch (RuntimeException unforeseen) {
      if (!error.equals(Optional.of(INTERNAL_ERROR))) {
        LOG.error("A notification for {} failed with an internal error", name, unforeseen);
      }
      return Optional.of(new Undelivered(INTERNAL_ERROR, true));
    }
  }

  private synchronized Optional<OutgoingMessage> firstExcept(Set<String> subjects) {
    return waiting.stream().filter(one -> !subjects.contains(one.content().subject())).findFirst();
  }

  private synchronized void remove(OutgoingMessage message) {
    waiting.remove(message);
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
