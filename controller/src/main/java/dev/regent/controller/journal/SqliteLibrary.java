package dev.regent.controller.journal;

import dev.regent.files.AtomicFile;
import dev.regent.files.Durability;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.sqlite.util.LibraryLoaderUtil;

/**
 * Unpacks SQLite's native library once, beside the journal. The driver would unpack it into the
 * temporary directory at each start, leave it there when the process is killed, and fail if that
 * directory is mounted with {@code noexec}.
 */
final class SqliteLibrary {
  private static final Logger LOG = LoggerFactory.getLogger(SqliteLibrary.class);
  private static final String DIRECTORY = "org.sqlite.lib.path";

  private SqliteLibrary() {}

  /**
   * Unpacks the library into {@code directory}. This must happen before the driver's first use. If
   * the library cannot be written there, the driver falls back to the temporary directory.
   */
  static synchronized void unpack(Path directory) {
    if (System.getProperty(DIRECTORY) != null) {
      return;
    }
    String name = LibraryLoaderUtil.getNativeLibName();
    String resource = LibraryLoaderUtil.getNativeLibResourcePath() + "/" + name;
    try (InputStream packed = LibraryLoaderUtil.class.getResourceAsStream(resource)) {
      if (packed == null) {
        return;
      }
      place(packed.readAllBytes(), directory.resolve(name));
      System.setProperty(DIRECTORY, directory.toString());
    } catch (IOException notHere) {
      LOG.warn("{} is not unpacked into {}: {}", name, directory, notHere.getMessage());
    }
  }

  /**
   * Replaces the file instead of changing it, because a process may have it mapped. Every start
   * compares the content, so the write need not be durable.
   */
  private static void place(byte[] library, Path file) throws IOException {
    if (Files.isRegularFile(file) && Arrays.equals(Files.readAllBytes(file), library)) {
      return;
    }
    AtomicFile.of(file).write(library, Durability.UNSYNCED);
  }
}
