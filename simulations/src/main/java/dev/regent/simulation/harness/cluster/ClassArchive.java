package dev.regent.simulation.harness.cluster;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The class-data archive (JEP 483, JEP 514) that all daemons of the demo start from. It halves
 * their startup time.
 *
 * <p>It is created once for each build: one daemon writes a draft when it shuts down cleanly, and
 * the draft is then renamed. If every daemon wrote the archive on exit, they could write at the
 * same time or be killed halfway. A JVM with a damaged archive uses none at all, not even the
 * JDK's.
 */
record ClassArchive(Path file) {
  static final String LAUNCHER = "-XX:SharedArchiveFile=";
  private static final String CREATE = "-XX:+AutoCreateSharedArchive";
  private static final String USE = "-XX:AOTCache=";
  private static final String RECORD = "-XX:AOTCacheOutput=";

  /**
   * Returns the daemons' archive, which is in the same directory as this JVM's own class-data
   * archive. Returns empty if this JVM's flags name no archive.
   */
  static Optional<ClassArchive> beside(List<String> ownFlags) {
    return ownFlags.stream()
        .filter(flag -> flag.startsWith(LAUNCHER))
        .map(flag -> Path.of(flag.substring(LAUNCHER.length())).resolveSibling("demo-node.aot"))
        .findFirst()
        .map(ClassArchive::new);
  }

  static boolean isFlag(String flag) {
    return flag.startsWith(LAUNCHER) || flag.equals(CREATE);
  }

  /** Returns whether the archive exists and is no older than the last build. */
  boolean isFresh() {
    try {
      FileTime written = Files.getLastModifiedTime(file);
      for (Path entry : classPath().toList()) {
        if (Files.getLastModifiedTime(entry).compareTo(written) > 0) {
          return false;
        }
      }
      return true;
    } catch (IOException notThere) {
      return false;
    }
  }

  private static Stream<Path> classPath() {
    return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
        .map(Path::of);
  }

  String use() {
    return USE + file;
  }

  /** Returns the JVM flag that writes a draft of the archive on a clean shutdown. */
  String record() {
    return RECORD + draft();
  }

  /** Renames the draft to the archive, if a draft exists. */
  void keepDraft() throws IOException {
    if (Files.exists(draft())) {
      Files.move(
          draft(), file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }
  }

  private Path draft() {
    return file.resolveSibling(file.getFileName() + "." + ProcessHandle.current().pid());
  }
}
