package dev.regent.agent.engine.witness.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.config.settings.ClusterSecurity;
import dev.regent.controller.tls.KeyMaker;
import dev.regent.controller.tls.MemberKey;
import dev.regent.controller.tls.MemberTls;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.KeyDigest;
import dev.regent.protocol.Member;
import dev.regent.protocol.NodeId;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoreAdmissionTest {
  private static final NodeId A = new NodeId("a");
  private static final NodeId W = new NodeId("w");
  private final SortedMap<NodeId, KeyDigest> keys = new TreeMap<>();
  @TempDir Path directory;

  @Test
  void anAdmissionHoldsOnlyForItsConnectionKeysAndMembers() throws Exception {
    MemberTls a = node(A);
    MemberTls w = node(W);
    List<Member> members = List.of(member(A, true), member(W, false));
    StoreAdmission admission = new StoreAdmission();

    try (SSLSocket fromA = accept(a, w);
        SSLSocket fromW = accept(w, w)) {
      assertThat(admission.admits(fromA, w.security(), members)).isTrue();
      assertThat(admission.admits(fromW, w.security(), members)).as("a witness").isFalse();
      assertThat(admission.admits(fromW, w.security(), members)).as("its next attempt").isFalse();
      assertThat(admission.admits(fromA, w.security(), members.subList(1, 2)))
          .as("a removed node")
          .isFalse();
      assertThat(admission.admits(fromA, w.security(), members)).isTrue();
      keys.remove(A);
      assertThat(admission.admits(fromA, w.security(), members)).as("a revoked key").isFalse();
    }
  }

  private static SSLSocket accept(MemberTls caller, MemberTls witness) throws Exception {
    byte[] message = new byte[Frame.MOST_BYTES];
    new Random(1).nextBytes(message);
    try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      FutureTask<byte[]> echoed =
          new FutureTask<>(() -> {
            try (Socket socket =
                caller
                    .socketsTo(W)
                    .createSocket(listener.getInetAddress(), listener.getLocalPort())) {
              socket.getOutputStream().write(message);
              return socket.getInputStream().readNBytes(message.length);
            }
          });
      Thread.startVirtualThread(echoed);
      SSLSocket accepted = witness.calledOn(listener.accept());
      accepted.getOutputStream().write(accepted.getInputStream().readNBytes(message.length));
      assertThat(echoed.get()).isEqualTo(message);
      return accepted;
    }
  }

  private MemberTls node(NodeId id) throws IOException {
    Path file = directory.resolve(id.name());
    KeyMaker.make(file, id);
    MemberKey key = MemberKey.read(file);
    keys.put(id, key.digest());
    return MemberTls.of(id, key, () -> new ClusterSecurity(keys, new TreeMap<>()), (_, _) -> {});
  }

  private static Member member(NodeId id, boolean hasData) {
    Endpoint unused = new Endpoint("127.0.0.1", 1);
    Optional<Member.Copy> copy = Optional.of(new Member.Copy(unused, 1)).filter(_ -> hasData);
    return new Member(
        id,
        unused,
        unused,
        copy,
        true,
        false,
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }
}
