package dev.regent.agent.engine.postgres.backup;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/**
 * Forwards TCP connections to a loopback port with a delay, and without limiting their bandwidth.
 */
final class SlowLink implements AutoCloseable {
  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final Duration oneWay;

  SlowLink(int target, Duration roundTrip) throws IOException {
    oneWay = roundTrip.dividedBy(2);
    start(() -> {
      while (true) {
        Socket client = listener.accept();
        Socket server = new Socket(InetAddress.getLoopbackAddress(), target);
        start(() -> forward(client, server));
        start(() -> forward(server, client));
      }
    });
  }

  int port() {
    return listener.getLocalPort();
  }

  /** A task ends when one of its sockets is closed. */
  private static void start(Callable<Boolean> task) {
    Thread.ofPlatform().daemon().start(new FutureTask<>(task));
  }

  private boolean forward(Socket from, Socket to) throws IOException {
    try (to;
        var later = Executors.newSingleThreadScheduledExecutor()) {
      to.setTcpNoDelay(true);
      byte[] buffer = new byte[1 << 16];
      InputStream in = from.getInputStream();
      for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
        var chunk = new ByteArrayInputStream(Arrays.copyOf(buffer, count));
        var _ =
            later.schedule(
                () -> chunk.transferTo(to.getOutputStream()),
                oneWay.toNanos(),
                TimeUnit.NANOSECONDS);
      }
      return true;
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
