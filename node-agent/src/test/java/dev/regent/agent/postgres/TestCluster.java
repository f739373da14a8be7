package dev.regent.agent.postgres;

import dev.regent.agent.os.TestFiles;
import dev.regent.agent.postgres.layout.PostgresSettings;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.NodeId;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** Nodes a, b, c on free ports, in one temporary directory; everything ends with it. */
public final class TestCluster implements AutoCloseable {
  /** Below those that the kernel gives out. */
  private static final int FIRST_PORT = 20_000;

  private static final int PORT_COUNT = 12_000;

  /** Two runs of the tests on one machine begin at different ones. */
  private static final AtomicInteger PORTS =
      new AtomicInteger((int) (ProcessHandle.current().pid() * 101 % PORT_COUNT));

  public final Path root;
  final List<TestNode> nodes = new ArrayList<>();
  private final List<PostgresSettings.Peer> all = new ArrayList<>();

  private final Path programs;
  private final String walLevel;

  public TestCluster(String... names) throws IOException {
    this(Programs.chosen(), "replica", List.of(names));
  }

  public TestCluster(Path programs, String walLevel, List<String> names) throws IOException {
    this.programs = programs;
    this.walLevel = walLevel;
    root = Files.createTempDirectory("regent-pg-");
    Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwxr-xr-x"));
    for (String name : names) {
      all.add(new PostgresSettings.Peer(new NodeId(name), free()));
    }
    for (String name : names) {
      nodes.add(node(name, "orders"));
    }
  }

  TestNode node(String name, String database) throws IOException {
    Path directory = root.resolve(name);
    TestFiles.makeDirectory(directory);
    TestNode.Place place = new TestNode.Place(directory, programs, walLevel);
    return new TestNode(new NodeId(name), place, all, database);
  }

  public TestNode get(int index) {
    return nodes.get(index);
  }

  /**
   * A port for this cluster alone, also while its server is down: the kernel would give a free one
   * to another cluster, or to a client's connection.
   */
  public static Endpoint free() throws IOException {
    while (true) {
      int port = FIRST_PORT + PORTS.getAndIncrement() % PORT_COUNT;
      try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
        return new Endpoint("127.0.0.1", socket.getLocalPort());
      } catch (BindException taken) {
        // Somebody else's: the next one.
      }
    }
  }

  @Override
  public void close() throws IOException {
    nodes.forEach(TestNode::close);
    TestFiles.deleteTree(root);
  }
}
