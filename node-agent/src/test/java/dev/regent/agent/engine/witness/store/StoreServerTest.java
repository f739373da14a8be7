package dev.regent.agent.engine.witness.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.agent.HostileInput;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.witness.core.Extent;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.FormationId;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Term;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.Token;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.witness.StoreId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Runs alone, because a process that another test starts may briefly hold the listening socket. */
@Isolated
@Tag("witness-wal")
class StoreServerTest implements StoreServer.Access {
  /** In an open cluster, either side can get these bytes from any machine. */
  @Test
  void anyFrameOrDescriptionIsReadOrRefused() throws IOException {
    ByteArrayOutputStream frame = new ByteArrayOutputStream();
    WalPosition position = new WalPosition(new TimelineId(1), new Lsn(4096));
    new Frame(position, new byte[40]).write(new DataOutputStream(frame));
    ByteArrayOutputStream contents = new ByteArrayOutputStream();
    Token token = new Token(new Revision(new Term(1), 2));
    new Contents(new Extent(new StoreId(3), token, position.lsn(), position), "history")
        .write(new DataOutputStream(contents));

    HostileInput.check(List.of(frame.toByteArray()), 160 << 10, input -> Frame.read(open(input)));
    HostileInput.check(
        List.of(contents.toByteArray()), 5 << 20, input -> Contents.read(open(input)));
  }

  private static DataInputStream open(byte[] input) {
    return new DataInputStream(new ByteArrayInputStream(input));
  }

  @Test
  void theOldestConnectionsMakeRoom(@TempDir Path directory) throws IOException {
    Endpoint endpoint = TestCluster.free();
    WalStore store = new WalStore(directory.resolve("wal"), new FormationId("f"), () -> 0);
    List<Socket> idle = new ArrayList<>();
    try (StoreServer _ = new StorePorts(Optional.empty()).serve(endpoint, store, this)) {
      for (int i = 0; i < 100; i++) {
        idle.add(new Socket(endpoint.host(), endpoint.port()));
      }
      try (StoreClient client = StoreClient.connect(endpoint, database(), Optional.empty())) {
        client.ping();
      }
    } finally {
      for (Socket one : idle) {
        one.close();
      }
    }
  }

  @Test
  void aClosedServerFreesItsPortAtOnce(@TempDir Path directory) throws IOException {
    Endpoint endpoint = TestCluster.free();
    for (int start = 0; start < 1_000; start++) {
      WalStore store = new WalStore(directory.resolve("wal"), new FormationId("f"), () -> 0);
      try (StoreServer server = new StorePorts(Optional.empty()).serve(endpoint, store, this);
          StoreClient client = StoreClient.connect(endpoint, database(), Optional.empty())) {
        client.ping();
        assertThat(server.isListening()).isTrue();
      }
    }
  }

  @Test
  void databaseClustersShareAPort(@TempDir Path directory) throws IOException {
    Endpoint endpoint = TestCluster.free();
    StorePorts ports = new StorePorts(Optional.empty());
    Named other = new Named(new DatabaseName("other"));
    Token token = new Token(new Revision(new Term(1), 2));
    try (StoreServer _ = ports.serve(endpoint, store(directory.resolve("own")), this)) {
      try (StoreServer _ = ports.serve(endpoint, store(directory.resolve("other")), other);
          StoreClient own = StoreClient.connect(endpoint, database(), Optional.empty());
          StoreClient theirs = StoreClient.connect(endpoint, other.database(), Optional.empty())) {
        assertThat(theirs.open(token)).isEmpty();
        assertThatThrownBy(() -> own.open(token)).hasMessageContaining("does not name");
      }
      try (StoreClient own = StoreClient.connect(endpoint, database(), Optional.empty());
          StoreClient theirs = StoreClient.connect(endpoint, other.database(), Optional.empty())) {
        own.ping();
        assertThatThrownBy(theirs::ping).hasMessageContaining("keeps no WAL for this database");
      }
    }
  }

  private static WalStore store(Path directory) throws IOException {
    return new WalStore(directory, new FormationId("f"), () -> 0);
  }

  private record Named(DatabaseName database) implements StoreServer.Access {
    @Override
    public void admit(Socket secured) {}

    @Override
    public boolean mayWrite(Token token) {
      return true;
    }
  }

  @Override
  public DatabaseName database() {
    return new DatabaseName("demo");
  }

  @Override
  public void admit(Socket secured) {}

  @Override
  public boolean mayWrite(Token token) {
    return false;
  }
}
