package dev.regent.agent.daemon.security;

import dev.regent.agent.service.Service;
import dev.regent.agent.service.Tasks;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A Unix socket for root on this machine, in a directory that no other user can enter. */
public final class RootSocket implements Service {
  private static final Logger LOG = LoggerFactory.getLogger(RootSocket.class);

  /**
   * The directory of the sockets. It cannot collide with a database cluster's directory, because it
   * is not a valid name for a database cluster.
   */
  private static final String DIRECTORY = "root.d";

  private static final Duration PAUSE = Duration.ofSeconds(1);

  private final Path run;
  private final String name;
  private final Consumer<SocketChannel> taker;

  /**
   * Describes a socket in the run directory.
   *
   * @param taker receives each connection and must close it; must not block
   */
  public RootSocket(Path run, String name, Consumer<SocketChannel> taker) {
    this.run = run;
    this.name = name;
    this.taker = taker;
  }

  /**
   * Creates the socket and starts to accept connections. If the socket cannot be created, that is
   * logged, and the node keeps running.
   */
  @Override
  public void start(Tasks tasks) {
    try {
      Path file = makePrivate(run.resolve(DIRECTORY)).resolve(name);
      Files.deleteIfExists(file);
      ServerSocketChannel socket = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
      socket.bind(UnixDomainSocketAddress.of(file));
      tasks.runVirtual(name, () -> serve(socket));
    } catch (IOException e) {
      LOG.error("cannot create root's socket in {}: {}", run, e.getMessage());
    }
  }

  private static Path makePrivate(Path directory) throws IOException {
    var owners = PosixFilePermissions.fromString("rwx------");
    try {
      return Files.createDirectory(directory, PosixFilePermissions.asFileAttribute(owners));
    } catch (FileAlreadyExistsException fromBefore) {
      return Files.setPosixFilePermissions(directory, owners);
    }
  }

  /**
   * Accepts connections, and continues after a failure such as a lack of file descriptors. An
   * interrupt closes the socket.
   */
  private void serve(ServerSocketChannel socket) {
    while (socket.isOpen()) {
      try {
        taker.accept(socket.accept());
      } catch (ClosedChannelException end) {
        return;
      } catch (IOException failed) {
        LOG.warn("cannot accept connections on root's socket: {}", failed.getMessage());
        LockSupport.parkNanos(PAUSE.toNanos());
      }
    }
  }
}
