package dev.regent.agent.linux.files;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import dev.regent.agent.linux.process.Libc;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.charset.Charset;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;

/** The system calls of this package that the JDK does not offer. */
final class SystemCalls {
  /** Flags of open(2), which are the same on all supported architectures. */
  static final int O_PATH = 0x200000;

  static final int O_APPEND_CREATE = 0x1 | 0x40 | 0x400 | 0x800; // write only, and non-blocking
  private static final int O_CLOEXEC = 0x80000;
  private static final int OWNER_ONLY = 0x180;
  private static final int AT_FDCWD = -100;
  private static final int PR_SET_DUMPABLE = 4;
  private static final int ENOENT = 2;
  private static final int EACCES = 13;
  private static final long UNCHANGED = -1;

  private static final Numbers NUMBERS = Numbers.of(System.getProperty("os.arch"));
  private static final Charset FILE_NAMES = Charset.forName(System.getProperty("sun.jnu.encoding"));
  private static final MethodHandle SYSCALL = bind();

  private SystemCalls() {}

  /** The numbers of the calls, from the kernel's system call tables. */
  private record Numbers(
      int geteuid,
      int getegid,
      int setgroups,
      int setresuid,
      int setresgid,
      int prctl,
      int openat,
      int close,
      int getxattr,
      int fallocate) {
    static Numbers of(String architecture) {
      return switch (architecture) {
        case "amd64" -> new Numbers(107, 108, 116, 117, 119, 157, 257, 3, 191, 285);
        case "aarch64", "riscv64" -> new Numbers(175, 177, 159, 147, 149, 167, 56, 57, 8, 47);
        case "ppc64le" -> new Numbers(49, 50, 81, 164, 169, 171, 286, 6, 212, 309);
        case "s390x" -> new Numbers(201, 202, 206, 208, 210, 172, 288, 6, 227, 314);
        default -> throw new IllegalStateException("Regent does not run on " + architecture);
      };
    }
  }

  static int effectiveUid() {
    return (int) call(NUMBERS.geteuid, 0, 0, 0, 0);
  }

  static int effectiveGid() {
    return (int) call(NUMBERS.getegid, 0, 0, 0, 0);
  }

  /**
   * Gives the calling thread, and no other, the effective IDs of an account. The thread thereby
   * also loses root's capabilities. The C library's functions would change every thread.
   *
   * <p>The real and saved IDs stay root's, so the account cannot signal or trace the thread.
   * Changing only the file-system ID would not do: {@code /proc/sys} checks the effective one.
   */
  static void become(Account account) throws IOException {
    long uid = Integer.toUnsignedLong(account.uid());
    takeGroups(account);
    require(call(NUMBERS.setresuid, UNCHANGED, uid, UNCHANGED, 0), uid);
    forbidDumps(uid);
  }

  /** Undoes {@link #become}. The user ID comes first, because it brings the capabilities back. */
  static void becomeSelf() throws IOException {
    long uid = Integer.toUnsignedLong(Account.SELF.uid());
    require(call(NUMBERS.setresuid, UNCHANGED, uid, UNCHANGED, 0), uid);
    takeGroups(Account.SELF);
    forbidDumps(uid);
  }

  private static void takeGroups(Account account) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      int[] groups = account.groups().stream().mapToInt(Integer::intValue).toArray();
      long list = arena.allocateFrom(JAVA_INT, groups).address();
      long uid = Integer.toUnsignedLong(account.uid());
      long gid = Integer.toUnsignedLong(account.gid());
      require(call(NUMBERS.setgroups, groups.length, list, 0, 0), uid);
      require(call(NUMBERS.setresgid, UNCHANGED, gid, UNCHANGED, 0), uid);
    }
  }

  /**
   * Marks the process as not dumpable, so that only root can access /proc/self/task/TID/mem,
   * regardless of fs.suid_dumpable.
   */
  private static void forbidDumps(long uid) throws IOException {
    require(call(NUMBERS.prctl, PR_SET_DUMPABLE, 0, 0, 0), uid);
  }

  private static void require(long result, long uid) throws IOException {
    if (result < 0) {
      throw new IOException(
          "could not act as user %d: %s; Regent needs the capabilities CAP_SETUID and CAP_SETGID"
              .formatted(uid, Libc.meaning((int) -result)));
    }
  }

  /** Opens a file and returns its descriptor. A new file gets the mode 0600. */
  static int open(Path file, int flags) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      long name = text(arena, file.toString());
      int result = (int) call(NUMBERS.openat, AT_FDCWD, name, flags | O_CLOEXEC, OWNER_ONLY);
      if (result >= 0) {
        return result;
      }
      if (-result == ENOENT) {
        throw new NoSuchFileException(file.toString());
      }
      throw -result == EACCES
          ? new AccessDeniedException(file.toString())
          : new FileSystemException(file.toString(), null, Libc.meaning(-result));
    }
  }

  /** Allocates a file's blocks without writing them. */
  static void allocate(int descriptor, long bytes) throws IOException {
    long result = call(NUMBERS.fallocate, descriptor, 0, 0, bytes);
    if (result < 0) {
      throw new IOException("fallocate failed: " + Libc.meaning((int) -result));
    }
  }

  static void close(int descriptor) {
    // Nothing was written through it, so there is no error to report.
    call(NUMBERS.close, descriptor, 0, 0, 0);
  }

  /** Whether a file has an access control list, which may grant more than its mode shows. */
  static boolean hasAccessControlList(Path file) {
    try (Arena arena = Arena.ofConfined()) {
      long attribute = text(arena, "system.posix_acl_access");
      return call(NUMBERS.getxattr, text(arena, file.toString()), attribute, 0, 0) > 0;
    }
  }

  private static long text(Arena arena, String text) {
    byte[] bytes = text.getBytes(FILE_NAMES);
    byte[] terminated = Arrays.copyOf(bytes, bytes.length + 1);
    return arena.allocateFrom(JAVA_BYTE, terminated).address();
  }

  /** Returns the call's result, or the negated errno. */
  private static long call(int number, long... arguments) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment state = arena.allocate(Linker.Option.captureStateLayout());
      long result =
          (long)
              SYSCALL.invokeExact(
                  state, (long) number, arguments[0], arguments[1], arguments[2], arguments[3], 0L);
      // On Linux, errno is all of the captured state.
      return result == -1 ? -state.get(JAVA_INT, 0) : result;
    } catch (Throwable cause) {
      throw new IllegalStateException("system call " + number + " failed", cause);
    }
  }

  @SuppressWarnings("restricted")
  private static MethodHandle bind() {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(
        linker.defaultLookup().findOrThrow("syscall"),
        FunctionDescriptor.of(
            JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG),
        Linker.Option.captureCallState("errno"),
        Linker.Option.firstVariadicArg(1));
  }
}
