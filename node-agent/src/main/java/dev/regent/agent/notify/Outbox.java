package dev.regent.agent.notify;

import dev.regent.agent.notify.core.Notification;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Delivers messages to one receiver in order, and repeats each until it is accepted. */
final class Outbox implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Outbox.class);
  private static final int MOST_WAITING = 500;
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(30);

  private final String name;
  private final Receiver receiver;
  private final Deque<OutgoingMessage> waiting = new ArrayDeque<>();
  private final Thread thread;
  private volatile Optional<String> error = Optional.empty();

  /** A webhook or a program. */
  interface Receiver {
    /** Returns why the message was not accepted, if it was not. */
    Optional<String> deliver(OutgoingMessage message) throws InterruptedException;
  }

  Outbox(String name, Receiver receiver) {
    this.name = name;
    this.receiver = receiver;
    this.thread = Thread.ofPlatform().daemon().name("notify-" + name).start(this::run);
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

  /** Makes one attempt beside the queue. */
  Optional<String> test(OutgoingMessage message) {
    try {
      return receiver.deliver(message);
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
      return Optional.of("the daemon is stopping");
    }
  }

  private synchronized OutgoingMessage first() throws InterruptedException {
    while (waiting.isEmpty()) {
      wait();
    }
    return waiting.getFirst();
  }

  private void run() {
    try {
      for (long failures = 0; ; ) {
        OutgoingMessage message = first();
        error = receiver.deliver(message);
        failures = error.isPresent() ? failures + 1 : 0;
        if (failures == 0) {
          synchronized (this) {
            waiting.remove(message);
          }
        }
        Thread.sleep(Duration.ofSeconds(Math.min(failures, LONGEST_PAUSE.toSeconds())));
      }
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
