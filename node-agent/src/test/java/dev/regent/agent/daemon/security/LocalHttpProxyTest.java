package dev.regent.agent.daemon.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.cli.NodeTls;
import dev.regent.agent.service.Service;
import dev.regent.agent.service.Services;
import dev.regent.config.settings.ClusterSecurity;
import dev.regent.config.settings.NodeRole;
import dev.regent.config.settings.NodeSettings;
import dev.regent.controller.tls.KeyMaker;
import dev.regent.controller.tls.MemberKey;
import dev.regent.controller.tls.MemberTls;
import dev.regent.protocol.NodeId;
import java.net.InetAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalHttpProxyTest {
  private static final NodeId A = new NodeId("a");

  @TempDir Path directory;

  @Test
  void whatRootAsksReachesTheNodeByItsOwnKeyAndTheAnswerComesBack() throws Exception {
    KeyMaker.make(directory.resolve("key"), A);
    MemberKey key = MemberKey.read(directory.resolve("key"));
    ClusterSecurity cluster =
        new ClusterSecurity(new TreeMap<>(Map.of(A, key.digest())), new TreeMap<>());
    MemberTls tls = MemberTls.of(A, key, () -> cluster, (who, shown) -> {});
    try (SSLServerSocket node =
        (SSLServerSocket)
            NodeTls.of(key, true)
                .getServerSocketFactory()
                .createServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
      node.setNeedClientAuth(true);
      NodeSettings self =
          new NodeSettings(
              A, NodeRole.DATA, "127.0.0.1", 1, 2, node.getLocalPort(), Optional.empty());
      Path file = directory.resolve("root.d/http.sock");
      try (Services _ = started(LocalHttpProxy.socket(directory, tls, self));
          SocketChannel root = SocketChannel.open(UnixDomainSocketAddress.of(file))) {
        root.write(ByteBuffer.wrap(bytes("question")));
        try (SSLSocket asked = (SSLSocket) node.accept()) {
          assertThat(asked.getInputStream().readNBytes(8)).isEqualTo(bytes("question"));
          assertThat(asked.getSession().getPeerCertificates()).containsExactly(key.certificate());
          asked.getOutputStream().write(bytes("answer"));
        }
        assertThat(Channels.newInputStream(root).readAllBytes()).isEqualTo(bytes("answer"));
      }
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file.getParent())))
          .isEqualTo("rwx------");
    }
  }

  private static Services started(Service service) {
    Services services = new Services();
    services.start(service);
    return services;
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
