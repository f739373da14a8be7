package dev.regent.agent.engine.witness.store;

import java.io.BufferedInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A socket between a data node and the witness's WAL store. It receives a message with one system
 * call, because the primary's commits wait for these messages.
 *
 * <p>An ordinary socket needs four system calls, for two reasons. First, TLS reads a record's
 * header and body separately, which this class avoids with a buffer. Second, once a socket has been
 * used with a timeout, the JDK attempts each read without blocking, polls, and reads again. This
 * class therefore sets no timeout. Its calls block, and a virtual thread closes the socket when a
 * connect or a read is overdue.
 */
final class StoreSocket extends Socket {
  private static final Logger LOG = LoggerFactory.getLogger(StoreSocket.class);
  private static final int BUFFER_BYTES = 64 << 10;

  private final Duration readTimeout;
  private final Thread timer = Thread.ofVirtual().unstarted(this::closeWhenOverdue);
  private Optional<InputStream> input = Optional.empty();
  private volatile OptionalLong deadline = OptionalLong.empty();
  private volatile boolean hasTimedOut;

  StoreSocket(Duration readTimeout) {
    this.readTimeout = readTimeout;
  }

  /** Connects with a timeout, which must not be longer than the read timeout. */
  void connectWithin(Duration timeout, SocketAddress address) throws IOException {
    expireAfter(timeout);
    timer.start();
    try {
      connect(address);
    } catch (IOException failed) {
      throw hasTimedOut ? new SocketTimeoutException("Connect timed out") : failed;
    } finally {
      deadline = OptionalLong.empty();
    }
  }

  /** Returns an unbound server socket whose connections are of this class. */
  static ServerSocket listener(Duration readTimeout) throws IOException {
    return new ServerSocket() {
      @Override
      public Socket accept() throws IOException {
        StoreSocket socket = new StoreSocket(readTimeout);
        implAccept(socket);
        socket.timer.start();
        return socket;
      }
    };
  }

  @Override
  public synchronized InputStream getInputStream() throws IOException {
    if (input.isEmpty()) {
      input = Optional.of(new BufferedInputStream(timed(super.getInputStream()), BUFFER_BYTES));
    }
    return input.get();
  }

  private InputStream timed(InputStream blocking) {
    return new FilterInputStream(blocking) {
      // Always returns 0. BufferedInputStream calls this after a partial read, and an accurate
      // answer would cost a system call.
      @Override
      public int available() {
        return 0;
      }

      @Override
      public int read(byte[] bytes, int offset, int length) throws IOException {
        expireAfter(readTimeout);
        try {
          return blocking.read(bytes, offset, length);
        } catch (IOException failed) {
          throw hasTimedOut ? new SocketTimeoutException("Read timed out") : failed;
        } finally {
          deadline = OptionalLong.empty();
        }
      }
    };
  }

  private void expireAfter(Duration timeout) {
    deadline = OptionalLong.of(System.nanoTime() + timeout.toNanos());
  }

  private void closeWhenOverdue() {
    try {
      while (!isClosed()) {
        long now = System.nanoTime();
        long left = deadline.orElse(now + readTimeout.toNanos()) - now;
        if (left <= 0) {
          hasTimedOut = true;
          close();
        }
        LockSupport.parkNanos(left);
      }
    } catch (IOException failed) {
      LOG.warn("Could not close a silent connection of the WAL store: {}", failed.getMessage());
    }
  }

  @Override
  public void close() throws IOException {
    super.close();
    LockSupport.unpark(timer);
  }
}
