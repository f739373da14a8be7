package dev.regent.agent.guard;

import dev.regent.files.AtomicFile;
import dev.regent.files.Durability;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** The locations of a guard's files. */
public record GuardFiles(GuardSettings settings) {
  /** The maximum length of a Unix socket's path, without the terminating zero (unix(7)). */
  private static final int MAX_SOCKET_BYTES = 107;

  /**
   * Returns the Unix socket on which the guard listens for its daemon.
   *
   * @throws IllegalArgumentException if the path is too long for a socket
   */
  public Path socket() {
    Path socket = socketIn(settings.runDirectory());
    int length = socket.toString().getBytes(StandardCharsets.UTF_8).length;
    if (length > MAX_SOCKET_BYTES) {
      throw new IllegalArgumentException(
          "the guard's socket "
              + socket
              + " is "
              + length
              + " bytes long, a Unix socket may have 107: choose a shorter run directory");
    }
    return socket;
  }

  /**
   * Returns the file that the running guard locks, and that contains its PID and start time. It is
   * beside the data directory, so that neither a rewind nor a reinitialization removes it.
   */
  public Path lock() {
    Path data = settings.dataDirectory();
    return data.resolveSibling(data.getFileName() + ".guard.lock");
  }

  /** Returns the file that holds the start counter of the last session. */
  public Path session() {
    return settings.stateDirectory().resolve("guard.session");
  }

  /** Returns the guard's log file. */
  public Path log() {
    return settings.runDirectory().resolve("guard.log");
  }

  private Path paused() {
    return settings.stateDirectory().resolve("guard.paused");
  }

  /** Returns whether a pause is recorded on disk (H6). */
  public boolean isPaused() throws IOException {
    return Files.exists(paused()) && Files.readString(paused()).strip().equals("paused");
  }

  /** Records durably whether the node is paused. */
  public void storePaused(boolean is) throws IOException {
    AtomicFile.of(paused()).write(is ? "paused\n" : "not paused\n", Durability.DURABLE);
  }

  /** Returns the path of the socket in a guard's run directory. */
  public static Path socketIn(Path runDirectory) {
    return runDirectory.resolve("guard.sock");
  }
}
