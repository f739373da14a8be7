package dev.regent.agent.linux.process;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;

/** The C library calls for which Java has no equivalent. */
public final class Libc {
  /** PostgreSQL performs an immediate shutdown. */
  public static final int SIGQUIT = 3;

  /** The server reloads its configuration. */
  public static final int SIGHUP = 1;

  /** The server performs a fast shutdown. */
  public static final int SIGINT = 2;

  public static final int SIGKILL = 9;

  /** The archiver exits after one more cycle. */
  public static final int SIGUSR2 = 12;

  /** A backend ends its session. */
  public static final int SIGTERM = 15;

  /** The postmaster checks for a promote file. */
  public static final int SIGUSR1 = 10;

  /** Suspends a process. SIGKILL still ends a suspended process. */
  public static final int SIGSTOP = 19;

  public static final int SIGCONT = 18;

  private static final int MCL_CURRENT_ONFAULT = 5;
  private static final int MCL_FUTURE = 2;

  private static final int CLOEXEC = 0x80000;
  private static final int O_RDONLY_CLOEXEC = CLOEXEC;
  private static final int AF_UNIX = 1;
  private static final int SOCK_DGRAM_CLOEXEC = 2 | CLOEXEC;
  private static final int MSG_NOSIGNAL = 0x4000;
  private static final int TIMEX_BYTES = 208;
  private static final int SOL_SOCKET = 1;
  private static final int SO_ATTACH_REUSEPORT_CBPF = 51;
  private static final short BPF_RETURN = 6;
  private static final int GUARD_DESCRIPTORS = 1024;
  private static final int TIME_ERROR = 5;
  private static final int CLONE_NEWNET = 0x40000000;

  private static final MethodHandle KILL = bind("kill", JAVA_INT, JAVA_INT);

  private Libc() {}

  /**
   * Sends a signal.
   *
   * @return false if the process does not exist or may not be signaled; the result does not
   *     distinguish these cases
   */
  public static boolean kill(long pid, int signal) {
    if (pid <= 1) {
      // The PIDs 0, -1 and 1 mean this process group, all processes, and init.
      throw new IllegalArgumentException("not a process to signal: " + pid);
    }
    return signal(pid, signal);
  }

  /** Kills every process of the group that {@code leader} leads or led. */
  public static void killGroup(long leader) {
    if (leader <= 1) {
      throw new IllegalArgumentException("not a process group to kill: " + leader);
    }
    var _ = signal(-leader, SIGKILL);
  }

  private static boolean signal(long pid, int signal) {
    try {
      return (int) KILL.invokeExact((int) pid, signal) == 0;
    } catch (Throwable cause) {
      throw new IllegalStateException("kill(" + pid + ", " + signal + ") failed", cause);
    }
  }

  /**
   * Keeps pages in memory once they have been touched (mlockall with MCL_ONFAULT).
   *
   * @param futureMappings whether this also applies to memory that is mapped later
   */
  public static boolean keepInMemory(boolean futureMappings) {
    int flags = futureMappings ? MCL_CURRENT_ONFAULT | MCL_FUTURE : MCL_CURRENT_ONFAULT;
    try {
      return (int) bind("mlockall", JAVA_INT).invokeExact(flags) == 0;
    } catch (Throwable cause) {
      throw new IllegalStateException("mlockall failed", cause);
    }
  }

  /** Gives the calling thread a high priority, and returns whether that is allowed. */
  public static boolean hurry() {
    return setNiceness(0, -15);
  }

  /**
   * Sets a thread's niceness, and returns whether that succeeded. Thread ID 0 means the calling
   * thread.
   */
  static boolean setNiceness(int thread, int niceness) {
    try {
      return (int)
              bind("setpriority", JAVA_INT, JAVA_INT, JAVA_INT).invokeExact(0, thread, niceness)
          == 0;
    } catch (Throwable cause) {
      throw new IllegalStateException("setpriority failed", cause);
    }
  }

  /** Returns the niceness of the calling thread. */
  static int niceness() {
    try {
      return (int) bind("getpriority", JAVA_INT, JAVA_INT).invokeExact(0, 0);
    } catch (Throwable cause) {
      throw new IllegalStateException("getpriority failed", cause);
    }
  }

  /** Returns the session ID of a process, or -1 if there is no such process. */
  public static int sessionOf(long pid) {
    try {
      return (int) bind("getsid", JAVA_INT).invokeExact((int) pid);
    } catch (Throwable cause) {
      throw new IllegalStateException("getsid failed", cause);
    }
  }

  /**
   * Moves the calling thread to another network namespace (setns). The sockets, threads and
   * programs that it creates afterwards are in that namespace. Other threads are not affected.
   *
   * @param namespace a file in {@code /run/netns}, or {@code /proc/PID/ns/net}
   * @return false if the namespace does not exist, or this process may not enter it
   */
  public static boolean joinNetwork(Path namespace) {
    try (Arena arena = Arena.ofConfined()) {
      int file =
          (int)
              bind("open", ADDRESS, JAVA_INT)
                  .invokeExact(arena.allocateFrom(namespace.toString()), O_RDONLY_CLOEXEC);
      if (file < 0) {
        return false;
      }
      int joined = (int) bind("setns", JAVA_INT, JAVA_INT).invokeExact(file, CLONE_NEWNET);
      int closed = (int) bind("close", JAVA_INT).invokeExact(file);
      return joined == 0 && closed == 0;
    } catch (Throwable cause) {
      throw new IllegalStateException("setns(" + namespace + ") failed", cause);
    }
  }

  /**
   * Sends one datagram to a Unix socket. Java supports only stream sockets in that domain.
   *
   * @param address a path, or an abstract name, which begins with a zero byte
   * @return false if the datagram could not be sent
   */
  public static boolean send(byte[] address, byte[] datagram) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment to = arena.allocate(Short.BYTES + address.length + 1L);
      to.set(JAVA_SHORT, 0, (short) AF_UNIX);
      MemorySegment.copy(address, 0, to, JAVA_BYTE, Short.BYTES, address.length);
      int socket =
          (int)
              bind("socket", JAVA_INT, JAVA_INT, JAVA_INT)
                  .invokeExact(AF_UNIX, SOCK_DGRAM_CLOEXEC, 0);
      if (socket < 0) {
        return false;
      }
      // Omit the trailing zero byte. A path does not need it, and it would become part of an
      // abstract name.
      int length = Short.BYTES + address.length;
      int sent =
          (int)
              bind("sendto", JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT, ADDRESS, JAVA_INT)
                  .invokeExact(
                      socket,
                      arena.allocateFrom(JAVA_BYTE, datagram),
                      (long) datagram.length,
                      MSG_NOSIGNAL,
                      to,
                      length);
      int closed = (int) bind("close", JAVA_INT).invokeExact(socket);
      return sent == datagram.length && closed == 0;
    } catch (Throwable cause) {
      throw new IllegalStateException("a datagram could not be sent", cause);
    }
  }

  /**
   * Makes the kernel give all connections to the newer of two sockets that listen on one port, by
   * setting the socket option SO_ATTACH_REUSEPORT_CBPF. Java hides a socket's descriptor, so this
   * tries each descriptor in turn; only a listener with SO_REUSEPORT accepts that option.
   *
   * @return false if this process has no listener with SO_REUSEPORT, or the kernel has refused
   */
  public static boolean preferNewerListener() {
    try (Arena arena = Arena.ofConfined()) {
      // A classic BPF program of one instruction. It returns the index 1, which selects the second
      // of the port's listeners.
      MemorySegment instruction = arena.allocate(JAVA_LONG);
      instruction.set(JAVA_SHORT, 0, BPF_RETURN);
      instruction.set(JAVA_INT, Integer.BYTES, 1);
      MemorySegment program = arena.allocate(ADDRESS, 2);
      program.set(JAVA_SHORT, 0, (short) 1);
      program.setAtIndex(ADDRESS, 1, instruction);
      int size = (int) program.byteSize();
      MethodHandle set = bind("setsockopt", JAVA_INT, JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT);
      for (int socket = 0; socket < GUARD_DESCRIPTORS; socket++) {
        if ((int) set.invokeExact(socket, SOL_SOCKET, SO_ATTACH_REUSEPORT_CBPF, program, size)
            == 0) {
          return true;
        }
      }
      return false;
    } catch (Throwable cause) {
      throw new IllegalStateException("setsockopt failed", cause);
    }
  }

  /** Returns whether the kernel considers the system clock synchronized. */
  public static boolean isClockSynchronised() {
    try (Arena arena = Arena.ofConfined()) {
      // With all fields zero, the call only reads the state.
      MemorySegment request = arena.allocate(TIMEX_BYTES, Long.BYTES);
      return (int) bind("adjtimex", ADDRESS).invokeExact(request) != TIME_ERROR;
    } catch (Throwable cause) {
      throw new IllegalStateException("adjtimex failed", cause);
    }
  }

  /** Returns the C library's message for an errno(3) value. */
  @SuppressWarnings("restricted")
  public static String meaning(int errno) {
    Linker linker = Linker.nativeLinker();
    MethodHandle strerror =
        linker.downcallHandle(
            linker.defaultLookup().findOrThrow("strerror"),
            FunctionDescriptor.of(ADDRESS, JAVA_INT));
    try {
      MemorySegment text = (MemorySegment) strerror.invokeExact(errno);
      return text.reinterpret(Byte.MAX_VALUE).getString(0);
    } catch (Throwable cause) {
      throw new IllegalStateException("strerror failed", cause);
    }
  }

  @SuppressWarnings("restricted")
  private static MethodHandle bind(String name, java.lang.foreign.MemoryLayout... arguments) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(
        linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(JAVA_INT, arguments));
  }
}
