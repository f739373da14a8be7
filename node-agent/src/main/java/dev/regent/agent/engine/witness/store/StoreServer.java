package dev.regent.agent.engine.witness.store;

import dev.regent.controller.task.EssentialThreads;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.Token;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves a {@link WalStore} on a TCP port, with threads of its own, so that it delays no vote or
 * lease.
 */
public final class StoreServer implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(StoreServer.class);
  private static final int MOST_CONNECTIONS = 16;
  private static final Duration SILENCE = Duration.ofSeconds(15);
  private final ServerSocket listener = StoreSocket.listener(SILENCE);
  private final Deque<Socket> strangers = new ConcurrentLinkedDeque<>();
  private final Deque<Socket> admitted = new ConcurrentLinkedDeque<>();

  /**
   * Limits the number of threads. It allows more threads than connections, because the thread of a
   * closed connection runs until it has finished computing its part of a TLS handshake.
   */
  private final Semaphore threads = new Semaphore(3 * MOST_CONNECTIONS);

  private final Thread acceptor = EssentialThreads.platform("wal-store-port", this::accept);
  private final WalStore store;
  private final Access access;

  /** Decides who may use the store. */
  public interface Access {
    DatabaseName database();

    Socket secure(Socket plain) throws IOException;

    /** Throws unless the caller is a data node now. Its key can be revoked at any time (K2). */
    void admit(Socket secured) throws IOException;

    boolean mayWrite(Token token);
  }

  private StoreServer(WalStore store, Access access) throws IOException {
    this.store = store;
    this.access = access;
  }

  public static StoreServer start(Endpoint endpoint, WalStore store, Access access)
      throws IOException {
    StoreServer server = new StoreServer(store, access);
    try {
      server.listener.bind(new InetSocketAddress(endpoint.host(), endpoint.port()));
    } catch (IOException taken) {
      server.close();
      throw new IOException(
          "cannot listen on %s: %s".formatted(endpoint, taken.getMessage()), taken);
    }
    server.acceptor.start();
    return server;
  }

  public boolean isListening() {
    return !listener.isClosed();
  }

  private void accept() {
    try (listener) {
      while (true) {
        Socket socket = listener.accept();
        enter(strangers, socket);
        threads.acquireUninterruptibly();
        Thread.ofPlatform().daemon().name("wal-store").start(() -> serve(socket));
      }
    } catch (IOException closed) {
      LOG.info("The WAL store has stopped listening: {}", closed.getMessage());
    }
  }

  /**
   * Adds a connection, and closes the oldest one if there are too many, so that idle connections
   * cannot keep a data node out.
   */
  private static void enter(Deque<Socket> connections, Socket socket) throws IOException {
    connections.add(socket);
    Socket oldest = connections.size() > MOST_CONNECTIONS ? connections.poll() : null;
    if (oldest != null) {
      oldest.close();
    }
  }

  private void serve(Socket plain) {
    try (plain) {
      plain.setTcpNoDelay(true);
      Socket socket = access.secure(plain);
      access.admit(socket);
      enter(admitted, plain);
      strangers.remove(plain);
      new StoreSession(socket, store, access).serve();
    } catch (IOException ended) {
      // This is only a debug message. A data node reports the failure itself, and an
      // unauthenticated caller must not be able to fill the log.
      LOG.debug("A connection to the WAL store has ended: {}", ended.getMessage());
    } finally {
      strangers.remove(plain);
      admitted.remove(plain);
      threads.release();
    }
  }

  /**
   * Waits for the accepting thread to end. Until its call to accept returns, the port stays in use
   * and a connection can still arrive.
   */
  private void awaitAcceptor() {
    try {
      acceptor.join();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() throws IOException {
    try (store) {
      listener.close();
      awaitAcceptor();
      for (Socket socket : Stream.concat(strangers.stream(), admitted.stream()).toList()) {
        socket.close();
      }
    }
  }
}
