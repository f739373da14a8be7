package dev.regent.agent.keeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.agent.HostileInput;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.Round;
import dev.regent.protocol.permit.Permit;
import dev.regent.protocol.permit.PermitKey;
import dev.regent.protocol.permit.PermitTerms;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.channels.Selector;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("G3: a keeper answers only new requests that are signed with its permit's key")
class KeeperSocketTest {
  private static final PermitTerms TERMS = PermitMemoryTest.terms(3);
  private static final MonotonicTime NOW = new MonotonicTime(1000);

  private final Datagrams datagrams = new Datagrams();
  private final PermitMemory store = PermitMemory.onHeap();

  @Test
  void noDamagedDatagramIsAccepted() throws IOException {
    byte[] signed = request(7);
    HostileInput.check(
        List.of(signed),
        4096,
        input ->
            assertThat(datagrams.verified(input, Datagrams.Kind.REQUEST, TERMS.key()).isPresent())
                .isEqualTo(Arrays.equals(input, signed)));
  }

  @Test
  void everyChangedByteIsRefused() {
    byte[] signed = request(7);
    assertThat(datagrams.verified(signed, Datagrams.Kind.REQUEST, TERMS.key()))
        .contains(new Round(7));
    assertThat(datagrams.verified(signed, Datagrams.Kind.ACK, TERMS.key())).isEmpty();
    assertThat(
            datagrams.verified(
                signed, Datagrams.Kind.REQUEST, new PermitKey(TERMS.key().id(), 1, 1)))
        .isEmpty();
    for (int i = 0; i < signed.length; i++) {
      byte[] changed = signed.clone();
      changed[i] ^= 1;
      assertThat(datagrams.verified(changed, Datagrams.Kind.REQUEST, TERMS.key())).isEmpty();
      assertThat(datagrams.verified(Arrays.copyOf(signed, i), Datagrams.Kind.REQUEST, TERMS.key()))
          .isEmpty();
    }
  }

  @Test
  void junkAndReplaysGetNoAnswer() throws IOException {
    store.open(TERMS, new MonotonicTime(1));
    InetAddress loopback = InetAddress.getLoopbackAddress();
    Endpoint endpoint = freeEndpoint(loopback);
    try (KeeperSocket keeper = KeeperSocket.open(endpoint, store, () -> NOW);
        DatagramSocket guard = new DatagramSocket(0, loopback);
        Selector selector = Selector.open()) {
      keeper.register(selector);
      guard.setSoTimeout(10_000);
      for (byte[] sent :
          List.of(new byte[0], new byte[2000], request(7), request(7), request(6), request(8))) {
        guard.send(new DatagramPacket(sent, sent.length, loopback, endpoint.port()));
        assertThat(selector.select(_ -> {}, 10_000)).isOne();
        keeper.receive((_, _) -> {});
      }
      assertThat(List.of(answer(guard), answer(guard))).containsExactly(new Round(7), new Round(8));
      assertThat(store.read().orElseThrow().at()).isGreaterThanOrEqualTo(NOW);
      assertThatThrownBy(() -> KeeperSocket.open(endpoint, store, () -> NOW))
          .hasMessageContaining("cannot listen on UDP " + endpoint);
    }
  }

  @Test
  void aKeyIsNeverPrinted() {
    assertThat(new Permit(new PermitKey(1, 123_456, 654_321), new Endpoint("a", 1)).toString())
        .doesNotContain("123456", "654321");
  }

  private byte[] request(long round) {
    return datagrams.signed(Datagrams.Kind.REQUEST, TERMS.key(), new Round(round));
  }

  private Round answer(DatagramSocket guard) throws IOException {
    DatagramPacket packet = new DatagramPacket(new byte[Datagrams.BYTES], Datagrams.BYTES);
    guard.receive(packet);
    return datagrams.verified(packet.getData(), Datagrams.Kind.ACK, TERMS.key()).orElseThrow();
  }

  private static Endpoint freeEndpoint(InetAddress address) throws IOException {
    try (DatagramSocket probe = new DatagramSocket(0, address)) {
      return new Endpoint(address.getHostAddress(), probe.getLocalPort());
    }
  }
}
