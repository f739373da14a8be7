package dev.regent.agent.daemon.security;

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
public final class RootSocket implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RootSocket.class);

  /** This cannot collide with a database cluster's directory, because it is not a valid name. */
  private static final String DIRECTORY = "root.d";

  private static final Duration PAUSE = Duration.ofSeconds(1);

  private final ServerSocketChannel socket;

  private RootSocket(ServerSocketChannel socket) {
    this.socket = socket;
  }

  /**
   * Listens in the run directory until the socket is closed.
   *
   * @param taker receives each connection and must close it; must not block
   */
  public static RootSocket open(Path run, String name, Consumer<SocketChannel> taker)
      throws IOException {
    Path file = makePrivate(run.resolve(DIRECTORY)).resolve(name);
    Files.deleteIfExists(file);
    ServerSocketChannel socket = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    socket.bind(UnixDomainSocketAddress.of(file));
    RootSocket opened = new RootSocket(socket);
    Thread.ofVirtual().name(name).start(() -> opened.serve(taker));
    return opened;
  }

  private static Path makePrivate(Path directory) throws IOException {
    var owners = PosixFilePermissions.fromString("rwx------");
    try {
      return Files.createDirectory(directory, PosixFilePermissions.asFileAttribute(owners));
    } catch (FileAlreadyExistsException fromBefore) {
      return Files.setPosixFilePermissions(directory, owners);
    }
  }

  /** Accepts connections, and continues after a failure such as a lack of file descriptors. */
  private void serve(Consumer<SocketChannel> taker) {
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

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
