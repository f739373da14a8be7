package dev.regent.agent.guard.process;

import java.time.Instant;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;

/**
 * Writes the guard's log to standard error from a separate thread. Lines are dropped if that thread
 * is stuck, because a full or hung disk must not delay a deadline.
 */
final class GuardLog {
  private static final int LINES_WAITING = 256;

  private final BlockingQueue<String> lines = new ArrayBlockingQueue<>(LINES_WAITING);

  GuardLog() {
    Thread thread = new Thread(this::print, "log");
    thread.setDaemon(true);
    thread.start();
  }

  void say(String line) {
    lines.offer(Instant.now() + " " + line);
  }

  private void print() {
    while (true) {
      try {
        System.err.println(lines.take());
      } catch (InterruptedException never) {
        return;
      }
    }
  }
}
