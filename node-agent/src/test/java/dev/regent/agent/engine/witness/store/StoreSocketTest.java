package dev.regent.agent.engine.witness.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class StoreSocketTest {
  private static final Duration SHORT = Duration.ofSeconds(1);
  private static final Duration LONG = Duration.ofHours(1);

  @AutoClose private final ServerSocket listener = StoreSocket.listener(SHORT);

  StoreSocketTest() throws IOException {
    listener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 1);
  }

  @Test
  void theStoreClosesASilentConnection() throws IOException {
    try (Socket client = connect(LONG);
        Socket accepted = listener.accept()) {
      assertThatThrownBy(accepted.getInputStream()::read)
          .isInstanceOf(SocketTimeoutException.class);
      assertThat(client.getInputStream().read()).isEqualTo(-1);
    }
  }

  @Test
  void onlyAWaitingReadTimesOut() throws IOException {
    try (Socket idle = connect(SHORT);
        Socket accepted = listener.accept()) {
      idle.getOutputStream().write(new byte[] {1, 2});
      assertThat(accepted.getInputStream().read()).isEqualTo(1);

      try (Socket waiting = connect(SHORT.multipliedBy(2))) {
        assertThatThrownBy(waiting.getInputStream()::read).hasMessage("Read timed out");
      }

      idle.getOutputStream().write(3);
      assertThat(accepted.getInputStream().readNBytes(2)).containsExactly(2, 3);
    }
  }

  /** Linux queues one connection more than the backlog, and does not answer the next. */
  @Test
  void anUnansweredConnectionTimesOut() throws IOException {
    try (Socket _ = connect(LONG);
        Socket _ = connect(LONG)) {
      assertThatThrownBy(() -> connect(LONG)).hasMessage("Connect timed out");
    }
  }

  private Socket connect(Duration readTimeout) throws IOException {
    StoreSocket socket = new StoreSocket(readTimeout);
    socket.connectWithin(SHORT, listener.getLocalSocketAddress());
    return socket;
  }
}
