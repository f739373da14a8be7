package dev.regent.controller.actor.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The kernel drops packets from unknown addresses before the daemon sees them. */
class AddressFilterTest {
  private static final int PATIENCE_MILLIS = 400;

  @Test
  void onlyTheClustersMachinesReachASocket() throws IOException {
    AddressFilter filter = new AddressFilter(() -> List.of("127.0.77.2", "127.0.77.3"));
    filter.resolve();
    try (ServerSocket server = new ServerSocket(0, 5, InetAddress.getByName("127.0.77.1"))) {
      PeerSockets sockets = new PeerSockets(Set.of(server.getLocalPort()), Optional.of(filter));
      call(server, "127.0.77.9");
      sockets.look();
      call(server, "127.0.77.2");
      call(server, "127.0.77.3");
      assertThatThrownBy(() -> call(server, "127.0.77.9"))
          .isInstanceOf(SocketTimeoutException.class);
    }
  }

  @Test
  void aNewNameThatDoesNotResolveLiftsTheFilter() throws IOException {
    List<String> hosts = new ArrayList<>(List.of("127.0.77.2"));
    AddressFilter filter =
        new AddressFilter(
            () -> hosts,
            host -> {
              if (host.equals("b")) {
                throw new UnknownHostException(host);
              }
              return new InetAddress[] {InetAddress.ofLiteral(host)};
            });
    try (ServerSocket server = new ServerSocket(0, 5, InetAddress.getByName("127.0.77.1"))) {
      PeerSockets sockets = new PeerSockets(Set.of(server.getLocalPort()), Optional.of(filter));
      filter.resolve();
      sockets.look();
      assertThatThrownBy(() -> call(server, "127.0.77.9"))
          .isInstanceOf(SocketTimeoutException.class);

      hosts.add("b");
      filter.resolve();
      sockets.look();

      call(server, "127.0.77.9");
    }
  }

  @Test
  void ipv6AddressesAreFilteredToo() throws IOException {
    assumeTrue(NetworkInterface.getByInetAddress(InetAddress.ofLiteral("::1")) != null);
    List<String> hosts = new ArrayList<>(List.of("127.0.77.2", "::2", "1::1"));
    AddressFilter filter = new AddressFilter(() -> hosts);
    try (ServerSocket server = new ServerSocket(0, 5, InetAddress.ofLiteral("::1"))) {
      PeerSockets sockets = new PeerSockets(Set.of(server.getLocalPort()), Optional.of(filter));
      filter.resolve();
      sockets.look();
      assertThatThrownBy(() -> call(server, "::1")).isInstanceOf(SocketTimeoutException.class);
      hosts.add("::1");
      filter.resolve();
      sockets.look();
      call(server, "::1");
    }
  }

  @Test
  void nothingIsFilteredWhileANodesNameDoesNotResolve() {
    AddressFilter filter =
        new AddressFilter(
            () -> List.of("127.0.77.2", "b"),
            host -> {
              if (host.equals("b")) {
                throw new UnknownHostException(host);
              }
              return InetAddress.getAllByName(host);
            });
    filter.resolve();
    assertThat(filter.admitted()).isEmpty();
  }

  @Test
  void aRemovedNodeIsNoLongerAdmitted() {
    List<String> hosts = new ArrayList<>(List.of("127.0.77.2", "127.0.77.3"));
    AddressFilter filter = new AddressFilter(() -> hosts);
    filter.resolve();
    assertThat(filter.admitted()).hasSize(2);
    hosts.removeLast();
    hosts.add("127.0.77.4");
    hosts.add("127.0.77.5");
    filter.resolve();
    assertThat(filter.admitted()).hasSize(3);
  }

  private static void call(ServerSocket server, String from) throws IOException {
    try (Socket socket = new Socket()) {
      socket.bind(new InetSocketAddress(from, 0));
      socket.connect(server.getLocalSocketAddress(), PATIENCE_MILLIS);
      try (Socket far = server.accept()) {
        far.getOutputStream().write(1);
        assertThat(socket.getInputStream().read()).isEqualTo(1);
      }
    }
  }
}
