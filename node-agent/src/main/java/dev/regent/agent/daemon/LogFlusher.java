package dev.regent.agent.daemon;

import ch.qos.logback.classic.LoggerContext;
import java.time.Duration;
import org.slf4j.LoggerFactory;

/**
 * Flushes the log before the process exits. A separate thread writes the log, so that a full or
 * hung disk delays no lease. The flush has a time limit, so that such a disk cannot delay the exit.
 */
final class LogFlusher {
  private static final Duration LIMIT = Duration.ofMillis(200);

  private LogFlusher() {}

  /** Stops logging, and waits up to the limit for the remaining lines to be written. */
  static void print() {
    if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
      Thread printer = Thread.ofPlatform().daemon().name("last-words").start(context::stop);
      try {
        printer.join(LIMIT);
      } catch (InterruptedException stop) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
