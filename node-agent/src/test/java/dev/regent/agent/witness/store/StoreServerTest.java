package dev.regent.agent.witness.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.postgres.TestCluster;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.FormationId;
import dev.regent.protocol.Token;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Runs alone, because a process that another test starts may briefly hold the listening socket. */
@Isolated
@Tag("witness-wal")
class StoreServerTest implements StoreServer.Access {
  @Test
  void aClosedServerFreesItsPortAtOnce(@TempDir Path directory) throws IOException {
    Endpoint endpoint = TestCluster.free();
    for (int start = 0; start < 1_000; start++) {
      WalStore store = new WalStore(directory.resolve("wal"), new FormationId("f"), () -> 0);
      try (StoreServer server = StoreServer.start(endpoint, store, this);
          StoreClient client = StoreClient.connect(endpoint, database(), Optional.empty())) {
        client.ping();
        assertThat(server.isListening()).isTrue();
      }
    }
  }

  @Override
  public DatabaseName database() {
    return new DatabaseName("demo");
  }

  @Override
  public Socket secure(Socket plain) {
    return plain;
  }

  @Override
  public void admit(Socket secured) {}

  @Override
  public boolean mayWrite(Token token) {
    return false;
  }
}
