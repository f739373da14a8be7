package dev.regent.agent.tool.setup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.HostileInput;
import dev.regent.config.settings.NodeRole;
import dev.regent.controller.tls.KeyMaker;
import dev.regent.controller.tls.MemberKey;
import dev.regent.controller.tls.MemberTls;
import dev.regent.protocol.NodeId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JoinServerTest {
  private static final InetSocketAddress ADDRESS =
      new InetSocketAddress("127.0.66.77", FirstMachine.PORT);

  @Test
  void idleStrangersKeepNobodyOutAndOnlyTheirSecretIsRead(@TempDir Path directory)
      throws Exception {
    KeyMaker.make(directory.resolve("key"), new NodeId("a"));
    MemberKey key = MemberKey.read(directory.resolve("key"));
    JoinToken token = JoinToken.make(NodeRole.DATA, key.digest(), new SecureRandom());
    var invitation = new JoinServer.Invitation(List.of(token), Duration.ofMinutes(1));
    List<Socket> idle = new ArrayList<>();
    try (JoinServer _ = JoinServer.at(ADDRESS, key, invitation, _ -> {})) {
      for (int i = 0; i < 2 * JoinServer.MAX_STRANGERS; i++) {
        idle.add(new Socket(ADDRESS.getAddress(), ADDRESS.getPort()));
      }
      try (Socket guest =
          MemberTls.visiting(key.digest()).createSocket(ADDRESS.getAddress(), ADDRESS.getPort())) {
        // Two rounds of idle connections would take 20 s to time out.
        guest.setSoTimeout(15_000);
        guest.getOutputStream().write(greeting("guessed"));

        assertThat(new DataInputStream(guest.getInputStream()).readUTF()).contains("this token");
      }
    } finally {
      for (Socket one : idle) {
        one.close();
      }
    }
  }

  @Test
  void anyGreetingIsReadOrRefused() throws IOException {
    HostileInput.check(
        List.of(greeting("0123456789abcdef".repeat(2))),
        16 << 10,
        input -> JoinConnection.readGreeting(new DataInputStream(new ByteArrayInputStream(input))));
  }

  private static byte[] greeting(String secret) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(bytes);
    out.writeUTF(JoinConnection.GREETING);
    out.writeUTF(secret);
    return bytes.toByteArray();
  }
}
