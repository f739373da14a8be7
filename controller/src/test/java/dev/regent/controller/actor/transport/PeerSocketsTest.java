package dev.regent.controller.actor.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Only peers' sockets are touched, each of them once, and none is missed. */
class PeerSocketsTest {

  private static final Path SS = Path.of("/usr/bin/ss");

  @Test
  void scansAfterEachConnectionAndRarelyOtherwise() {
    PeerSockets sockets = new PeerSockets(Set.of(), Optional.empty());

    assertThat(IntStream.range(0, 50).filter(round -> sockets.isDue(round < 40 ? 1 : 2)))
        .containsExactly(0, 1, 2, 30, 40, 41, 42);
  }

  @Test
  void findsBothEndsOfAPeersConnectionAndNoOther() throws IOException {
    try (ServerSocket peer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        ServerSocket stranger = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      PeerSockets sockets = new PeerSockets(Set.of(peer.getLocalPort()), Optional.empty());
      int listening = sockets.look();
      try (SocketChannel near = connect(peer);
          SocketChannel other = connect(stranger);
          var far = peer.accept()) {
        assertThat(near.isConnected() && other.isConnected() && far.isConnected()).isTrue();
        assertThat(listening).isEqualTo(1);
        assertThat(sockets.look()).isEqualTo(2);
        assertThat(sockets.look()).isZero();
      }
    }
  }

  @Test
  void aSocketIsFoundOnceItHasConnected() throws IOException {
    try (ServerSocket peer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        SocketChannel near = SocketChannel.open()) {
      PeerSockets sockets = new PeerSockets(Set.of(peer.getLocalPort()), Optional.empty());
      assertThat(sockets.look()).isEqualTo(1);
      assertThat(near.connect(peer.getLocalSocketAddress())).isTrue();
      assertThat(sockets.look()).isEqualTo(1);
      assertThat(sockets.look()).isZero();
    }
  }

  @Test
  void bothDirectionsOfAnAcceptedConnectionUseSmallSegments() throws Exception {
    assumeTrue(Files.isExecutable(SS), "Debian's package iproute2 is needed");
    try (ServerSocket peer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      new PeerSockets(Set.of(peer.getLocalPort()), Optional.empty()).look();
      try (var _ = connect(peer);
          var _ = peer.accept()) {
        String ends = "sport = :%1$d or dport = :%1$d".formatted(peer.getLocalPort());
        Process ss = new ProcessBuilder(SS.toString(), "-tni", ends).start();
        String sockets = new String(ss.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(Pattern.compile(" mss:(\\d+)").matcher(sockets).results())
            .map(size -> Integer.parseInt(size.group(1)))
            .hasSize(2)
            .allMatch(size -> size <= 1200);
      }
    }
  }

  private static SocketChannel connect(ServerSocket server) throws IOException {
    return SocketChannel.open(
        new InetSocketAddress(InetAddress.getLoopbackAddress(), server.getLocalPort()));
  }
}
