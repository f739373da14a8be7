package dev.regent.simulation.drill;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.control.ClusterStatus;
import dev.regent.simulation.harness.control.CommandAnswer;
import dev.regent.simulation.harness.control.NodeControl;
import dev.regent.simulation.harness.control.RunningCluster;
import dev.regent.simulation.harness.control.Timings;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.postgres.Login;
import dev.regent.simulation.harness.postgres.PostgresBinaries;
import dev.regent.simulation.harness.postgres.PostgresInstallation;
import dev.regent.simulation.harness.postgres.Server;
import dev.regent.simulation.harness.postgres.Sql;
import dev.regent.simulation.harness.probes.UnmanagedPair;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;

/**
 * Two servers without Regent. They let a test check what a drill reports about a faulty cluster.
 */
final class BareCluster implements RunningCluster, AutoCloseable {
  final UnmanagedPair pair;
  private final Path root;
  private final PostgresBinaries programs = new PostgresBinaries(newestPrograms(), "postgres");
  private volatile NodeId primary = new NodeId("a");

  BareCluster() throws IOException {
    this.root = Files.createTempDirectory("regent-bare-");
    this.pair = UnmanagedPair.start(root, programs, twoPorts());
  }

  static Path newestPrograms() {
    return new PostgresInstallation(System.out::println).find().directory();
  }

  /** Holds both ports at once, because the kernel could otherwise return the same one twice. */
  private static List<Integer> twoPorts() throws IOException {
    try (ServerSocket one = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return List.of(one.getLocalPort(), other.getLocalPort());
    }
  }

  Server a() {
    return pair.primary();
  }

  Server b() {
    return pair.standby();
  }

  /** Promotes the standby, and says that it is primary. */
  void promote() {
    try (Sql sql = UnmanagedPair.open(b())) {
      sql.run("SELECT pg_promote()");
      primary = b().node();
    } catch (SQLException failed) {
      throw new DrillFailed("cannot promote", failed);
    }
  }

  @Override
  public List<NodeId> nodes() {
    return List.of(new NodeId("a"), new NodeId("b"));
  }

  @Override
  public List<Server> servers() {
    return pair.servers();
  }

  @Override
  public Timings timings() {
    return new Timings(Duration.ofMillis(300), Duration.ofMillis(200));
  }

  @Override
  public PostgresBinaries programs() {
    return programs;
  }

  @Override
  public Map<String, String> settings() {
    return Map.of();
  }

  @Override
  public Login client() {
    return UnmanagedPair.superuser();
  }

  @Override
  public Login superuser() {
    return UnmanagedPair.superuser();
  }

  @Override
  public NodeControl control(NodeId node) {
    throw new UnsupportedOperationException("there are no daemons");
  }

  @Override
  public ThreadFactory threadsOn(NodeId node) {
    return Thread::new;
  }

  /** Always claims to be redundant, so that the drill must find out for itself. */
  @Override
  public Optional<ClusterStatus> status() {
    return Optional.of(
        new ClusterStatus(
            Optional.of(primary),
            Optional.empty(),
            nodes(),
            nodes(),
            "primary",
            true,
            List.of(),
            List.of()));
  }

  @Override
  public CommandAnswer switchover(NodeId target) {
    return new CommandAnswer(404, "there is nobody to ask");
  }

  @Override
  public List<String> history(NodeId node) {
    return List.of();
  }

  @Override
  public List<Path> logs() {
    return List.of();
  }

  @Override
  public Path scratch() {
    return root;
  }

  @Override
  public void close() throws IOException {
    pair.close();
    try (var files = Files.walk(root)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
