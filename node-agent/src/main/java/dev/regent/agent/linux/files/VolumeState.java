package dev.regent.agent.linux.files;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import java.util.Optional;

/**
 * What statvfs(3) says about a volume.
 *
 * @param freeInodes {@link Long#MAX_VALUE} if the file system has no such limit
 * @param freeBytes what a user other than root can use
 */
public record VolumeState(
    long freeInodes, boolean isReadOnly, long totalInodes, long usedBytes, long freeBytes) {
  // On every 64-bit Linux, struct statvfs has 14 words, and its fields are at these indexes.
  private static final int WORDS = 14;
  private static final int F_FRSIZE = 1;
  private static final int F_BLOCKS = 2;
  private static final int F_BFREE = 3;
  private static final int F_BAVAIL = 4;
  private static final int F_FILES = 5;
  private static final int F_FAVAIL = 7;
  private static final int F_FLAG = 9;
  private static final long ST_RDONLY = 1;

  private static final MethodHandle STATVFS = bind();

  /** Returns the state of the volume that holds a path, unless the system does not tell it. */
  public static Optional<VolumeState> of(Path path) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment result = arena.allocate(JAVA_LONG, WORDS);
      if (statvfs(arena.allocateFrom(Volumes.existing(path).toString()), result) != 0) {
        return Optional.empty();
      }
      long[] words = result.toArray(JAVA_LONG);
      // A file system without a fixed number of inodes reports a total of 0, or -1 free ones.
      boolean isUnlimited = words[F_FILES] == 0 || words[F_FAVAIL] < 0;
      return Optional.of(
          new VolumeState(
              isUnlimited ? Long.MAX_VALUE : words[F_FAVAIL],
              (words[F_FLAG] & ST_RDONLY) != 0,
              words[F_FILES],
              (words[F_BLOCKS] - words[F_BFREE]) * words[F_FRSIZE],
              words[F_BAVAIL] * words[F_FRSIZE]));
    }
  }

  private static int statvfs(MemorySegment path, MemorySegment result) {
    try {
      return (int) STATVFS.invokeExact(path, result);
    } catch (Throwable cause) {
      throw new IllegalStateException("statvfs could not be called", cause);
    }
  }

  @SuppressWarnings("restricted")
  private static MethodHandle bind() {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(
        linker.defaultLookup().findOrThrow("statvfs"),
        FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS));
  }
}
