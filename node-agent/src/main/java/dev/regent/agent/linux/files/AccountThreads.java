package dev.regent.agent.linux.files;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.LongAdder;

/**
 * Runs work on threads that have another user's IDs, so that the kernel checks every access as it
 * would for that user. Linux keeps IDs for each thread.
 *
 * <p>Each caller waits for its work, so there are never more busy threads than callers, and a
 * stalled disk holds up only the callers that use it. The work must not start a thread or a
 * process, which would inherit the IDs. It must also consist of calls to the JDK, because that user
 * may not be permitted to read Regent's own jars, so that loading a class from them could fail.
 */
final class AccountThreads {
  private static final Map<Account, Executor> POOLS = new ConcurrentHashMap<>();

  /**
   * Counts the tasks that ran with another user's IDs. It is a plain counter, because the guard
   * uses this class too and does not have the daemon's counters on its class path.
   */
  static final LongAdder VISITS = new LongAdder();

  private AccountThreads() {}

  /** Something to do with the account's IDs. */
  interface Work<T> {
    T run() throws IOException;
  }

  /** Waits for the end of the work even when interrupted, as a system call would. */
  static <T> T run(Account account, Work<T> work) throws IOException {
    try {
      if (account.isSelf()) {
        return work.run();
      }
      VISITS.increment();
      Executor pool = POOLS.computeIfAbsent(account, _ -> newPool());
      return CompletableFuture.supplyAsync(() -> runAs(account, work), pool).join();
    } catch (UncheckedIOException failed) {
      throw failed.getCause();
    } catch (CompletionException failed) {
      if (failed.getCause() instanceof UncheckedIOException io) {
        throw io.getCause();
      }
      throw failed.getCause() instanceof RuntimeException bug ? bug : failed;
    }
  }

  private static Executor newPool() {
    return Executors.newCachedThreadPool(
        Thread.ofPlatform().daemon().name("as-postgres-", 1).factory());
  }

  /**
   * Runs the work with the account's IDs, and restores the thread's own IDs before the caller is
   * woken. Waking a virtual thread can start a carrier thread, which would inherit the account's
   * IDs and run any of the daemon's code with them.
   */
  private static <T> T runAs(Account account, Work<T> work) {
    try {
      try {
        SystemCalls.become(account);
        return work.run();
      } finally {
        SystemCalls.becomeSelf();
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
