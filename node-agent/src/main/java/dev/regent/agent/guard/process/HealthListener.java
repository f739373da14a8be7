package dev.regent.agent.guard.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.regent.agent.guard.core.HealthNotice.Passing;
import dev.regent.agent.linux.process.Libc;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.Endpoint;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Supplier;

/**
 * Lets the guard answer health checks on the daemon's HTTP port, even if a frozen daemon still has
 * that port open. It reads only the first line of a request, and its memory does not grow with the
 * number of clients.
 */
final class HealthListener implements AutoCloseable {
  private static final int MOST_CLIENTS = 64;
  private static final int LINE_BYTES = 1024;
  private static final int BACKLOG = 512;

  private final DatabaseName database;
  private final Selector selector;
  private final Deque<SocketChannel> clients = new ArrayDeque<>();
  private final ByteBuffer ignored = ByteBuffer.allocate(LINE_BYTES);

  HealthListener(DatabaseName database) throws IOException {
    this.database = database;
    this.selector = Selector.open();
  }

  /**
   * Starts to listen. Returns whether all new connections will come here. If not, some of them can
   * go to a frozen daemon.
   */
  boolean listen(Endpoint endpoint) throws IOException {
    ServerSocketChannel server = ServerSocketChannel.open();
    server.configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT);
    server.setOption(StandardSocketOptions.SO_REUSEPORT, true);
    server.bind(new InetSocketAddress(endpoint.host(), endpoint.port()), BACKLOG);
    return Libc.preferNewerListener();
  }

  /** Answers requests for as long as at least one kind of health check would succeed. */
  void serveWhile(Supplier<Passing> checks, Duration interval) throws IOException {
    for (Passing passing = checks.get(); !passing.equals(Passing.NONE); passing = checks.get()) {
      for (SelectionKey key : selector.selectedKeys()) {
        if (key.channel() instanceof ServerSocketChannel server) {
          accept(server);
        } else if (key.channel() instanceof SocketChannel client && !read(client, key, passing)) {
          clients.remove(client);
          client.close();
        }
      }
      selector.selectedKeys().clear();
      selector.select(interval.toMillis());
    }
  }

  private void accept(ServerSocketChannel server) throws IOException {
    SocketChannel client = server.accept();
    if (client == null) {
      return;
    }
    client
        .configureBlocking(false)
        .register(selector, SelectionKey.OP_READ, ByteBuffer.allocate(LINE_BYTES));
    clients.add(client);
    if (clients.size() > MOST_CLIENTS) {
      clients.remove().close();
    }
  }

  /**
   * Reads from a client, answers its request, and returns whether the connection stays open. After
   * the answer, input is discarded until the client closes, because closing a connection with
   * unread input would reset it.
   */
  private boolean read(SocketChannel client, SelectionKey key, Passing passing) {
    try {
      if (!(key.attachment() instanceof ByteBuffer received)) {
        return client.read(ignored.clear()) >= 0;
      }
      boolean isOpen = client.read(received) >= 0;
      String text = ISO_8859_1.decode(received.duplicate().flip()).toString();
      if (text.contains("\n") || !received.hasRemaining()) {
        String answer = HealthAnswers.to(text.lines().findFirst().orElse(""), database, passing);
        client.write(ISO_8859_1.encode(answer));
        client.shutdownOutput();
        key.attach(null);
      }
      return isOpen;
    } catch (IOException clientIsGone) {
      return false;
    }
  }

  @Override
  public void close() throws IOException {
    try (selector) {
      for (SelectionKey key : selector.keys()) {
        key.channel().close();
      }
    }
  }
}
