package dev.regent.agent.engine.postgres.witness;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.JobResult;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.witness.store.StorePorts;
import dev.regent.agent.engine.witness.store.StoreServer;
import dev.regent.agent.engine.witness.store.WalStore;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.FormationId;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.Term;
import dev.regent.protocol.Token;
import dev.regent.protocol.message.Remedy;
import dev.regent.protocol.message.WitnessOrder;
import dev.regent.protocol.state.Promotion;
import dev.regent.protocol.witness.RelayReport;
import dev.regent.protocol.witness.StoreMark;
import dev.regent.protocol.witness.WitnessPlan;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * A primary and a standby on real servers, and a real store that the test drives without a ledger.
 */
final class WitnessFixture implements StoreServer.Access, AutoCloseable {
  static final NodeId W = new NodeId("w");
  final TestCluster cluster = new TestCluster("a", "b");
  final TestNode a = cluster.get(0);
  final TestNode b = cluster.get(1);
  final Path directory = cluster.root.resolve("witness-wal");
  volatile long maxBytes = 4L << 30;
  volatile boolean isRevoked;

  /** Runs in the store's thread, after a flush and before its answer. */
  volatile Runnable beforeReceipt = () -> {};

  private final Endpoint endpoint = TestCluster.free();
  private final Token token = new Token(new Revision(new Term(1), 1));
  private Optional<StoreMark> counted = Optional.empty();
  private StoreServer server;

  WitnessFixture() throws IOException, SQLException {
    server = start();
    a.becomeFirstPrimary();
    b.follow(a, Remedy.REWIND);
    relay();
  }

  private StoreServer start() throws IOException {
    LongSupplier limit =
        () -> {
          beforeReceipt.run();
          return maxBytes;
        };
    return new StorePorts(Optional.empty())
        .serve(endpoint, new WalStore(directory, new FormationId("f"), limit), this);
  }

  void stopStore() throws IOException {
    server.close();
  }

  /** A process that another test is starting can hold the listening socket for a moment. */
  void restartStore() throws IOException {
    server.close();
    TestNode.await(this::tryStart, "the store's port is free");
  }

  private boolean tryStart() {
    try {
      server = start();
      return true;
    } catch (IOException failed) {
      if (failed.getCause() instanceof BindException) {
        return false;
      }
      throw new UncheckedIOException(failed);
    }
  }

  /** Relays the primary's present timeline, and waits until the store has caught up. */
  StoreMark relay() {
    a.engine.relay(
        Optional.of(
            order(
                Optional.of(new Promotion(a.id, token, a.view().flushed().timeline(), Lsn.ZERO)))));
    TestNode.await(() -> stored().isPresent(), "the store has caught up");
    return stored().orElseThrow();
  }

  Optional<StoreMark> stored() {
    return a.engine.witness().report().flatMap(RelayReport::store);
  }

  /** Disconnects the standby, and lets the witness confirm in its place. */
  void standIn() {
    b.cut();
    counted = Optional.of(relay());
    relay();
    a.sync(new SyncRule(1, List.of(b.id, W)));
  }

  void losePrimary() {
    a.must(new Job.Kill());
    a.engine.relay(Optional.empty());
  }

  JobResult fetch() {
    return b.run(new Job.FetchWal(new Revision(new Term(2), 2), order(Optional.empty()), false));
  }

  void run(String statements) throws SQLException {
    try (Connection client = a.client()) {
      client.createStatement().execute(statements);
    }
  }

  void write(int megabytes) throws SQLException {
    run(
        ("SELECT pg_logical_emit_message(true, 'test', repeat('x', 1 << 20)) FROM "
                + "generate_series(1, %d)")
            .formatted(megabytes));
  }

  CompletableFuture<Void> writeInBackground(int megabytes) {
    return CompletableFuture.runAsync(
        () -> {
          try {
            write(megabytes);
          } catch (SQLException ended) {
            throw new CompletionException(ended);
          }
        },
        Thread::startVirtualThread);
  }

  void awaitWaitingCommit() {
    TestNode.await(this::hasWaitingCommit, "a commit waits for its confirmation");
  }

  private boolean hasWaitingCommit() {
    try {
      return !a.query("SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep'")
          .equals("0");
    } catch (SQLException failed) {
      throw new IllegalStateException(failed);
    }
  }

  void awaitWarning(String part) {
    TestNode.await(
        () -> a.engine.warnings().now().stream().anyMatch(one -> one.message().contains(part)),
        "a warning with: " + part);
  }

  /** Returns the position that the store has last forced to disk. */
  Lsn marked() {
    try {
      return new Lsn(ByteBuffer.wrap(Files.readAllBytes(Path.of(directory + ".mark"))).getLong(12));
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  List<Path> files() throws IOException {
    try (Stream<Path> all = Files.list(directory)) {
      return all.filter(file -> file.toString().endsWith(".wal")).sorted().toList();
    }
  }

  WitnessOrder order(Optional<Promotion> relay) {
    return new WitnessOrder(
        new WitnessPlan(W, endpoint.port(), maxBytes),
        endpoint.host(),
        counted,
        relay,
        List.of(b.id),
        List.of(b.id),
        Optional.empty());
  }

  @Override
  public DatabaseName database() {
    return a.settings.database();
  }

  @Override
  public void admit(Socket secured) throws IOException {
    if (isRevoked) {
      throw new IOException("the key is revoked");
    }
  }

  @Override
  public boolean mayWrite(Token asked) {
    return true;
  }

  @Override
  public void close() throws IOException {
    server.close();
    cluster.close();
  }
}
