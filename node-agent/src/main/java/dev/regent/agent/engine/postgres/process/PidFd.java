package dev.regent.agent.engine.postgres.process;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;

/**
 * Waits for a process to exit, using pidfd_open and poll, which the JDK does not offer.
 *
 * <p>{@code ProcessHandle.onExit} was measured to take 1.4 s for a process that is not a child. A
 * pidfd becomes readable immediately, even if the process remains a zombie.
 */
@SuppressWarnings("restricted")
final class PidFd {

  private static final long PIDFD_OPEN = 434;
  private static final short POLLIN = 1;
  private static final int EINTR_SAFE_WAIT_MILLIS = 1000;

  private static final MethodHandle SYSCALL =
      find(
          "syscall",
          FunctionDescriptor.of(
              ValueLayout.JAVA_LONG,
              ValueLayout.JAVA_LONG,
              ValueLayout.JAVA_LONG,
              ValueLayout.JAVA_LONG));
  private static final MethodHandle POLL =
      find(
          "poll",
          FunctionDescriptor.of(
              ValueLayout.JAVA_INT,
              ValueLayout.ADDRESS,
              ValueLayout.JAVA_LONG,
              ValueLayout.JAVA_INT));
  private static final MethodHandle CLOSE =
      find("close", FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));

  private PidFd() {}

  /**
   * Blocks the calling platform thread until the process exits or the thread is interrupted.
   * Returns at once if no pidfd can be opened, as when the process does not exist.
   */
  static void awaitExit(long pid) {
    try (Arena arena = Arena.ofConfined()) {
      long fd = (long) SYSCALL.invokeExact(PIDFD_OPEN, pid, 0L);
      if (fd < 0) {
        return;
      }
      MemorySegment poll = arena.allocate(8, 4);
      poll.set(ValueLayout.JAVA_INT, 0, (int) fd);
      poll.set(ValueLayout.JAVA_SHORT, 4, POLLIN);
      int ready = 0;
      while (ready <= 0 && !Thread.currentThread().isInterrupted()) {
        ready = (int) POLL.invokeExact(poll, 1L, EINTR_SAFE_WAIT_MILLIS);
      }
      int closed = (int) CLOSE.invokeExact((int) fd);
      assert closed == 0;
    } catch (Throwable failed) {
      throw new IllegalStateException("poll(2) of a pidfd failed", failed);
    }
  }

  private static MethodHandle find(String name, FunctionDescriptor type) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(linker.defaultLookup().find(name).orElseThrow(), type);
  }
}
