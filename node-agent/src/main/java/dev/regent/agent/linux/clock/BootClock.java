package dev.regent.agent.linux.clock;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import dev.regent.protocol.MonotonicTime;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;

/**
 * Reads CLOCK_BOOTTIME, the clock of leases and deadlines (V5, H3). Unlike {@link System#nanoTime},
 * it keeps counting while the machine is suspended. The daemon and its guard read the same values
 * from it. See clock_gettime(2).
 *
 * <p>{@link #open} fails if this clock is unavailable. There is no fallback, because no lease may
 * be held without it.
 */
public final class BootClock {
  private static final int CLOCK_BOOTTIME = 7;
  private static final long NANOS_PER_SECOND = 1_000_000_000L;

  private final MethodHandle clockGettime;

  private BootClock(MethodHandle clockGettime) {
    this.clockGettime = clockGettime;
  }

  /**
   * Opens the clock and reads it once.
   *
   * @throws IllegalStateException if this is not a 64-bit Linux, or native access is denied
   */
  public static BootClock open() {
    String system = System.getProperty("os.name", "unknown");
    if (!system.equals("Linux") || ADDRESS.byteSize() != Long.BYTES) {
      throw new IllegalStateException(
          "leases need CLOCK_BOOTTIME of a 64-bit Linux; this is "
              + system
              + ". Run data nodes and witnesses on Linux.");
    }
    BootClock clock = new BootClock(bind());
    clock.now();
    return clock;
  }

  /** Returns the time since the machine booted, including any time that it was suspended. */
  public MonotonicTime now() {
    long[] timespec = new long[2];
    int failed;
    try {
      failed = (int) clockGettime.invokeExact(CLOCK_BOOTTIME, MemorySegment.ofArray(timespec));
    } catch (Throwable cause) {
      throw new IllegalStateException("clock_gettime could not be called", cause);
    }
    if (failed != 0) {
      throw new IllegalStateException("clock_gettime(CLOCK_BOOTTIME) failed on this kernel");
    }
    return new MonotonicTime(timespec[0] * NANOS_PER_SECOND + timespec[1]);
  }

  // The method is restricted because it calls libc. The "critical" option lets the call write into
  // a Java array. It returns within nanoseconds, so it does not delay garbage collection.
  @SuppressWarnings("restricted")
  private static MethodHandle bind() {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(
        linker.defaultLookup().findOrThrow("clock_gettime"),
        FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS),
        Linker.Option.critical(true));
  }
}
