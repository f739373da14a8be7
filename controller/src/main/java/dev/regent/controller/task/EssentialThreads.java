package dev.regent.controller.task;

import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the threads that the daemon cannot do without: its loops and the steps of its start. If
 * such a thread dies of an exception, the daemon exits, and its supervisor starts it again. A loop
 * should therefore retry the failures that it can survive, as {@link Periodic} does.
 */
public final class EssentialThreads {
  private static final Logger LOG = LoggerFactory.getLogger(EssentialThreads.class);

  private static volatile Consumer<String> exit = _ -> {};

  private EssentialThreads() {}

  /**
   * Sets how this process exits when an essential thread has died. The death of any other thread is
   * logged from now on.
   *
   * @param exitBecause receives the reason
   */
  public static void supervise(Consumer<String> exitBecause) {
    exit = exitBecause;
    Thread.setDefaultUncaughtExceptionHandler(EssentialThreads::log);
  }

  /** Returns a platform thread that has not been started. */
  public static Thread platform(String name, Runnable work) {
    return essential(Thread.ofPlatform().daemon().name(name), work);
  }

  /** Returns a virtual thread that has not been started. */
  public static Thread virtual(String name, Runnable work) {
    return essential(Thread.ofVirtual().name(name), work);
  }

  private static Thread essential(Thread.Builder builder, Runnable work) {
    return builder.uncaughtExceptionHandler(EssentialThreads::died).unstarted(work);
  }

  private static void died(Thread thread, Throwable cause) {
    log(thread, cause);
    // An interrupted thread was told to end, and the interrupt may have caused the exception.
    if (!thread.isInterrupted()) {
      exit.accept("it cannot work without its task " + thread.getName());
    }
  }

  private static void log(Thread thread, Throwable cause) {
    LOG.error("The task {} ended with an internal error", thread.getName(), cause);
  }
}
