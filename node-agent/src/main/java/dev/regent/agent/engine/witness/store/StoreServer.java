package dev.regent.agent.engine.witness.store;

import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.Token;
import java.io.Closeable;
import java.io.IOException;
import java.net.Socket;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;

/** Serves one database cluster's {@link WalStore} on one of the {@link StorePorts}. */
public final class StoreServer implements Closeable {
  private static final int MOST_CONNECTIONS = 16;

  private final Deque<Socket> admitted = new ConcurrentLinkedDeque<>();
  private final StorePorts.Port port;
  private final WalStore store;
  private final Access access;
  private volatile boolean isClosed;

  /** Decides who may use the store. */
  public interface Access {
    DatabaseName database();

    /** Throws unless the caller is a data node now. Its key can be revoked at any time (K2). */
    void admit(Socket secured) throws IOException;

    boolean mayWrite(Token token);
  }

  StoreServer(StorePorts.Port port, WalStore store, Access access) {
    this.port = port;
    this.store = store;
    this.access = access;
  }

  public boolean isListening() {
    return port.isListening();
  }

  /** Throws unless the caller may use this store, and otherwise returns its session. */
  StoreSession admit(Socket plain, Socket secured) throws IOException {
    access.admit(secured);
    admitted.removeIf(Socket::isClosed);
    StorePorts.enter(admitted, plain, MOST_CONNECTIONS);
    if (isClosed) {
      throw new IOException("the store has been closed");
    }
    return new StoreSession(secured, store, access);
  }

  @Override
  public void close() throws IOException {
    isClosed = true;
    try (store) {
      port.remove(access.database());
      for (Socket socket : admitted) {
        socket.close();
      }
    }
  }
}
