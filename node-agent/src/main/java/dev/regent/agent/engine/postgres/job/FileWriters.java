package dev.regent.agent.engine.postgres.job;

import dev.regent.controller.task.BackgroundThreads;
import dev.regent.protocol.text.DurationFormat;
import java.time.Duration;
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

  private final BackgroundThreads threads = new BackgroundThreads();

  /** Starts the work and returns its thread. If the engine is closed, the thread is not started. */
  public Thread start(String name, Runnable work) {
    return threads.start(Thread.ofPlatform().daemon().name(name).unstarted(work));
  }

  /**
   * Refuses new work and waits for the running threads, which may still have to undo a temporary
   * change to a file.
   */
  @Override
  public void close() {
    for (Thread thread : BackgroundThreads.await(threads.close(), CLOSE_LIMIT)) {
      LOG.info(
          "The task {} did not end within {}", thread.getName(), DurationFormat.of(CLOSE_LIMIT));
    }
  }
}
