package dev.regent.simulation.harness.os;

import java.util.concurrent.CountDownLatch;

/**
 * Runs a cleanup action when this object is closed, or earlier if the process gets SIGINT or
 * SIGTERM.
 */
public final class ShutdownHook implements AutoCloseable {
  static final String THREAD = "ending";
  private final Runnable cleanup;
  private final Thread hook;

  private ShutdownHook(Runnable cleanup) {
    this.cleanup = cleanup;
    this.hook = new Thread(this::cleanUp, THREAD);
  }

  /** Registers the cleanup. After a signal, it may run twice, but never in two threads at once. */
  public static ShutdownHook watch(Runnable cleanup) {
    ShutdownHook watch = new ShutdownHook(cleanup);
    Runtime.getRuntime().addShutdownHook(watch.hook);
    return watch;
  }

  private synchronized void cleanUp() {
    cleanup.run();
  }

  /** Blocks until a signal ends the process, or the thread is interrupted. */
  public static void awaitSignal() {
    try {
      new CountDownLatch(1).await();
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Runs the cleanup. The hook stays registered until the cleanup has finished, so that a signal
   * cannot cut it short.
   */
  @Override
  public void close() {
    try {
      cleanUp();
    } finally {
      removeHook();
    }
  }

  private void removeHook() {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException alreadyEnding) {
      // The JVM is shutting down, and has already started the hook.
    }
  }
}
