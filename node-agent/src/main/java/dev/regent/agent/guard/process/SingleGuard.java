package dev.regent.agent.guard.process;

import dev.regent.agent.guard.GuardFiles;
import dev.regent.agent.linux.files.LockFile;
import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.agent.linux.process.ProcessStat;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;

/**
 * Ensures that a data directory has only one guard (H3), by a lock file and by checking the socket.
 * The kernel releases the lock however the process ends.
 */
final class SingleGuard {
  private static final int BACKLOG = 8;

  private final GuardFiles files;

  SingleGuard(GuardFiles files) {
    this.files = files;
  }

  /**
   * Takes the lock, which the caller must keep for the life of the process.
   *
   * @throws IOException if another guard holds the lock or answers on the socket
   */
  LockFile lock() throws IOException {
    PostgresFiles postgresFiles = files.settings().postgresFiles();
    Optional<LockFile> lock = LockFile.tryLock(postgresFiles, files.lock());
    if (lock.isEmpty() || isAnswered(files.socket())) {
      throw new IOException(
          "another guard is running for "
              + files.settings().dataDirectory()
              + LockFile.numbersIn(postgresFiles, files.lock()).stream()
                  .findFirst()
                  .map(pid -> ": process " + pid)
                  .orElse(""));
    }
    lock.get().write(identity());
    return lock.get();
  }

  /** Opens the guard's socket, which only this process's user may use. */
  ServerSocketChannel listen() throws IOException {
    Path socket = files.socket();
    Files.deleteIfExists(socket);
    ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    server.bind(UnixDomainSocketAddress.of(socket), BACKLOG);
    Files.setPosixFilePermissions(socket, PosixFilePermissions.fromString("rw-------"));
    return server;
  }

  private static boolean isAnswered(Path socket) {
    try (SocketChannel probe = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
      return probe.isConnected();
    } catch (IOException nobody) {
      return false;
    }
  }

  private static String identity() {
    long pid = ProcessHandle.current().pid();
    long started = ProcessStat.read(pid).map(ProcessStat::startTicks).orElse(0L);
    return pid + " " + started + "\n";
  }
}
