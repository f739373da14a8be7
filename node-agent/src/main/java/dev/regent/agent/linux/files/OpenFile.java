package dev.regent.agent.linux.files;

import java.io.IOException;
import java.nio.file.Path;

/** A file or directory that is held open, so that no link or rename can swap it for another. */
public final class OpenFile implements AutoCloseable {
  private final int descriptor;

  OpenFile(Path file, int flags) throws IOException {
    this(SystemCalls.open(file, flags));
  }

  OpenFile(int descriptor) {
    this.descriptor = descriptor;
  }

  /** A path that leads to this very file until it is closed. */
  Path path() {
    return Path.of("/proc/self/fd/" + descriptor);
  }

  /**
   * Returns a redirect that appends a process's output to this file. Start the process before
   * closing this object.
   */
  public ProcessBuilder.Redirect asOutput() {
    return ProcessBuilder.Redirect.appendTo(path().toFile());
  }

  /** Makes the file occupy this many bytes of its volume. */
  public void allocate(long bytes) throws IOException {
    SystemCalls.allocate(descriptor, bytes);
  }

  @Override
  public void close() {
    SystemCalls.close(descriptor);
  }
}
