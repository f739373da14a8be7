package dev.regent.agent.engine.postgres.job;

import dev.regent.protocol.text.DurationFormat;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the short-lived threads of an engine that write a server's files outside any job. Closing
 * the engine waits for them, so that the caller may then move or delete those files.
 */
public final class FileWriters implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(FileWriters.class);

  /**
   * How long {@link #close} waits. A thread that hangs, as it may on a failed disk, must not keep
   * the daemon from exiting.
   */
  private static final Duration CLOSE_LIMIT = Duration.ofSeconds(2);

  private final List<Thread> threads = new ArrayList<>();
  private boolean closed;

  /** Starts the work and returns its thread. If the engine is closed, the thread is not started. */
  public synchronized Thread start(String name, Runnable work) {
    Thread thread = Thread.ofPlatform().daemon().name(name).unstarted(work);
    if (!closed) {
      threads.removeIf(earlier -> !earlier.isAlive());
      threads.add(thread);
      thread.start();
    }
    return thread;
  }

  /**
   * Refuses new work and waits for the running threads, which may still have to undo a temporary
   * change to a file.
   */
  @Override
  public void close() {
    long start = System.nanoTime();
    try {
      for (Thread thread : refuseNewWork()) {
        if (!thread.join(CLOSE_LIMIT.minusNanos(System.nanoTime() - start))) {
          LOG.info(
              "The task {} did not end within {}",
              thread.getName(),
              DurationFormat.of(CLOSE_LIMIT));
        }
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized List<Thread> refuseNewWork() {
    closed = true;
    return List.copyOf(threads);
  }
}
