package dev.regent.agent.engine.postgres.job;

import dev.regent.agent.linux.process.Failure;
import java.io.IOException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs one piece of slow work at a time, on a thread that exists only while the work runs. */
public final class BackgroundTask {
  private static final Logger LOG = LoggerFactory.getLogger(BackgroundTask.class);

  private final String name;
  private volatile Optional<Thread> thread = Optional.empty();

  /** The work. A failure is logged, and the caller starts it again if it is still needed. */
  public interface Work {
    void run() throws JobFailed, IOException;
  }

  public BackgroundTask(String name) {
    this.name = name;
  }

  public boolean isRunning() {
    return thread.filter(Thread::isAlive).isPresent();
  }

  public synchronized void startUnlessRunning(Work work) {
    if (!isRunning()) {
      thread = Optional.of(Thread.ofPlatform().daemon().name(name).start(() -> run(work)));
    }
  }

  private void run(Work work) {
    try {
      work.run();
    } catch (JobFailed | IOException failed) {
      LOG.warn("The background task {} failed: {}", name, Failure.describe(failed));
    }
  }

  public void cancel() {
    thread.ifPresent(Thread::interrupt);
  }
}
