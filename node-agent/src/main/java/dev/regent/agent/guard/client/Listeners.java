package dev.regent.agent.guard.client;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The listeners for two events: the exit of the guard's PostgreSQL server ("gone"), and the loss of
 * the connection to the guard ("lost"). A listener for the loss is called even if it registers
 * after the loss.
 */
final class Listeners {
  private final List<Runnable> gone = new CopyOnWriteArrayList<>();
  private final List<Runnable> lost = new CopyOnWriteArrayList<>();
  private final AtomicReference<String> lostBecause = new AtomicReference<>("");

  void onGone(Runnable listener) {
    gone.add(listener);
  }

  void tellGone() {
    gone.forEach(Runnable::run);
  }

  synchronized void onLost(Runnable listener) {
    if (isLost()) {
      listener.run();
    } else {
      lost.add(listener);
    }
  }

  /**
   * Records the first reason for the loss, and notifies the listeners once.
   *
   * @param news false if the daemon closed the connection itself, which notifies no listener
   */
  synchronized void tellLost(String reason, boolean news) {
    if (lostBecause.compareAndSet("", reason) && news) {
      lost.forEach(Runnable::run);
    }
  }

  boolean isLost() {
    return !reason().isEmpty();
  }

  String reason() {
    return lostBecause.get();
  }
}
