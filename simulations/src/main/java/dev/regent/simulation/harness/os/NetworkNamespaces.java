package dev.regent.simulation.harness.os;

import dev.regent.agent.linux.process.Libc;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadFactory;
import java.util.function.Supplier;

/**
 * Runs work in a network namespace that is named in {@code /run/netns}, as if on another host.
 *
 * <p>A thread stays in its namespace for good. A socket belongs to the namespace of the thread that
 * opened it. New threads and processes inherit the namespace of the thread that starts them.
 */
public final class NetworkNamespaces {
  private static final Path NAMED = Path.of("/run/netns");

  private NetworkNamespaces() {}

  /**
   * Returns a factory of threads that run in the given namespace.
   *
   * @throws IllegalStateException in the new thread, if the namespace no longer exists
   */
  public static ThreadFactory threads(String name) {
    return work ->
        new Thread(() -> {
          join(name);
          work.run();
        });
  }

  /**
   * Runs the work on a new thread, and returns its result.
   *
   * @throws RuntimeException if the work throws it, or the thread's namespace no longer exists
   */
  public static <T> T call(ThreadFactory threads, Supplier<T> work) {
    CompletableFuture<T> result = new CompletableFuture<>();
    Thread thread = threads.newThread(() -> result.complete(work.get()));
    // Unlike a catch block around the work, this handler also sees a failure to enter the
    // namespace, which happens before the work begins.
    thread.setUncaughtExceptionHandler((_, failed) -> result.completeExceptionally(failed));
    thread.start();
    try {
      return result.join();
    } catch (CompletionException failed) {
      if (failed.getCause() instanceof RuntimeException cause) {
        throw cause;
      }
      throw failed;
    }
  }

  private static void join(String name) {
    if (!Libc.joinNetwork(NAMED.resolve(name))) {
      throw new IllegalStateException("cannot enter network namespace " + name);
    }
  }
}
