package dev.regent.agent.guard;

import dev.regent.files.AtomicFile;
import dev.regent.files.Durability;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** The locations of a guard's files. */
public record GuardFiles(GuardSettings settings) {
  /** The longest path of a Unix socket, without its closing zero (unix(7)). */
  private static final int MAX_SOCKET_BYTES = 107;

  /**
   * The pipe.
   *
   * @throws IllegalArgumentException when the path is too long for a socket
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
   * Locked by the living guard, and its process id and start time inside. Beside the data directory
   * and not in it, so that neither a rewind nor a rebuild takes it away.
   */
  public Path lock() {
    Path data = settings.dataDirectory();
    return data.resolveSibling(data.getFileName() + ".guard.lock");
  }

  /** The start counter of the last session. */
  public Path session() {
    return settings.stateDirectory().resolve("guard.session");
  }

  /** What the guard printed. */
  public Path log() {
    return settings.runDirectory().resolve("guard.log");
  }

  private Path paused() {
    return settings.stateDirectory().resolve("guard.paused");
  }

  /** Whether the node is durably paused (H6). */
  public boolean isPaused() throws IOException {
    return Files.exists(paused()) && Files.readString(paused()).strip().equals("paused");
  }

  /** When this returns, the flag is on disk. */
  public void storePaused(boolean is) throws IOException {
    AtomicFile.of(paused()).write(is ? "paused\n" : "not paused\n", Durability.DURABLE);
  }

  /** Where the socket is in a guard's run directory. */
  public static Path socketIn(Path runDirectory) {
    return runDirectory.resolve("guard.sock");
  }
}
