package dev.regent.agent.engine.witness.store;

import dev.regent.controller.task.EssentialThreads;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.Endpoint;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TCP ports on which a witness serves its WAL stores, with threads of their own, so that they
 * delay no vote or lease. Several database clusters can use one port, because each connection names
 * its cluster.
 */
public final class StorePorts {
  private static final Logger LOG = LoggerFactory.getLogger(StorePorts.class);
  private static final int MOST_STRANGERS = 16;
  private static final Duration SILENCE = Duration.ofSeconds(15);

  private final Map<Endpoint, Port> ports = new HashMap<>();
  private final Optional<Tls> tls;

  /** Begins TLS on a connection that has been accepted. */
  public interface Tls {
    Socket secure(Socket plain) throws IOException;
  }

  public StorePorts(Optional<Tls> tls) {
    this.tls = tls;
  }

  /** Serves the store until the result is closed. The store is closed then, or if this fails. */
  public synchronized StoreServer serve(
      Endpoint endpoint, WalStore store, StoreServer.Access access) throws IOException {
    Port port = ports.get(endpoint);
    if (port == null || !port.isListening()) {
      try {
        port = new Port(endpoint);
      } catch (IOException taken) {
        store.close();
        throw new IOException(
            "cannot listen on %s: %s".formatted(endpoint, taken.getMessage()), taken);
      }
      ports.put(endpoint, port);
    }
    return port.add(store, access);
  }

  /**
   * Adds a connection, and closes the oldest one if there are too many, so that idle connections
   * cannot keep a data node out.
   */
  static void enter(Deque<Socket> connections, Socket socket, int most) throws IOException {
    connections.add(socket);
    Socket oldest = connections.size() > most ? connections.poll() : null;
    if (oldest != null) {
      oldest.close();
    }
  }

  /** A port, which is open while it has a store. */
  final class Port {
    private final ServerSocket listener = StoreSocket.listener(SILENCE);
    private final Map<String, StoreServer> servers = new ConcurrentHashMap<>();
    private final Deque<Socket> strangers = new ConcurrentLinkedDeque<>();

    /**
     * Limits the threads of callers that have not been admitted. It allows more threads than
     * connections, because the thread of a closed connection runs until it has finished computing
     * its part of a TLS handshake.
     */
    private final Semaphore threads = new Semaphore(3 * MOST_STRANGERS);

    private final Thread acceptor = EssentialThreads.platform("wal-store-port", this::accept);

    private Port(Endpoint endpoint) throws IOException {
      try {
        listener.bind(new InetSocketAddress(endpoint.host(), endpoint.port()));
      } catch (IOException taken) {
        listener.close();
        throw taken;
      }
    }

    boolean isListening() {
      return !listener.isClosed();
    }

    private StoreServer add(WalStore store, StoreServer.Access access) {
      StoreServer server = new StoreServer(this, store, access);
      servers.put(access.database().name(), server);
      if (acceptor.getState() == Thread.State.NEW) {
        acceptor.start();
      }
      return server;
    }

    void remove(DatabaseName database) throws IOException {
      synchronized (StorePorts.this) {
        servers.remove(database.name());
        if (servers.isEmpty()) {
          listener.close();
          for (Socket socket : strangers) {
            socket.close();
          }
          awaitAcceptor();
        }
      }
    }

    /** Until the call to accept returns, the port stays in use. */
    private void awaitAcceptor() {
      try {
        acceptor.join();
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
      }
    }

    private void accept() {
      try (listener) {
        while (true) {
          Socket socket = listener.accept();
          enter(strangers, socket, MOST_STRANGERS + servers.size());
          threads.acquireUninterruptibly();
          Thread.ofPlatform().daemon().name("wal-store").start(() -> serve(socket));
        }
      } catch (IOException closed) {
        LOG.info("The WAL store has stopped listening: {}", closed.getMessage());
      }
    }

    private void serve(Socket plain) {
      try (plain) {
        admit(plain).serve();
      } catch (IOException ended) {
        // This is only a debug message. A data node reports the failure itself, and an
        // unauthenticated caller must not be able to fill the log.
        LOG.debug("A connection to the WAL store has ended: {}", ended.getMessage());
      }
    }

    private StoreSession admit(Socket plain) throws IOException {
      try {
        plain.setTcpNoDelay(true);
        Socket socket = tls.isPresent() ? tls.get().secure(plain) : plain;
        var in = new DataInputStream(socket.getInputStream());
        StoreServer server = in.readInt() == StoreWire.GREETING ? servers.get(in.readUTF()) : null;
        if (server == null) {
          String refusal = "it keeps no WAL for this database cluster on this port";
          new DataOutputStream(socket.getOutputStream()).writeUTF(refusal);
          throw new IOException(refusal);
        }
        return server.admit(plain, socket);
      } finally {
        strangers.remove(plain);
        threads.release();
      }
    }
  }
}
