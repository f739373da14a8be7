package dev.regent.agent.guard.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.clock.BootClock;
import dev.regent.agent.guard.core.Answer;
import dev.regent.agent.guard.wire.ToGuard;
import dev.regent.agent.keeper.PermitFile;
import dev.regent.agent.keeper.PermitMemory;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.Incarnation;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Term;
import dev.regent.protocol.Token;
import dev.regent.protocol.permit.PermitKey;
import dev.regent.protocol.permit.PermitTerms;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.channels.Selector;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GuardKeeperTest {
  @Test
  @DisplayName("G8: an older daemon finds the permit closed")
  void anAbandonedKeeperClosesItsPermit(@TempDir Path run) throws Exception {
    BootClock clock = BootClock.open();
    Path file = Files.write(run.resolve("permit"), new byte[PermitMemory.BYTES]);
    PermitMemory voters = PermitFile.map(file);
    Revision revision = new Revision(new Term(1), 1);
    voters.open(
        new PermitTerms(
            new PermitKey(1, 2, 3),
            new Token(revision),
            Duration.ofSeconds(4),
            revision,
            new Incarnation(1)),
        clock.now());
    try (Selector selector = Selector.open()) {
      GuardKeeper keeper = new GuardKeeper(selector, clock, new GuardLog());
      CompletableFuture<Answer> answer = new CompletableFuture<>();
      keeper.start(
          new ToGuard.Keep(1, file.toString(), new Endpoint("127.0.0.1", freePort())),
          answer::complete);
      assertThat(answer.get(1, TimeUnit.MINUTES)).isEqualTo(new Answer.Done());
      assertThat(voters.read()).isPresent();

      keeper.abandon();

      assertThat(voters.read()).isEmpty();
    }
  }

  private static int freePort() throws IOException {
    try (DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }
}
