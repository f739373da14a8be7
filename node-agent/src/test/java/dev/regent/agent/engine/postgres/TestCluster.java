package dev.regent.agent.engine.postgres;

import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.linux.files.TestFiles;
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

/** Test nodes on free ports, in one temporary directory. Closing the cluster stops them all. */
public final class TestCluster implements AutoCloseable {
  /**
   * The range lies below the kernel's ephemeral ports, and so do the ports of restored and upgraded
   * copies, which are 10,000 and 20,000 higher.
   */
  private static final int FIRST_PORT = 10_000;

  private static final int PORT_COUNT = 2_700;

  /** Two test runs on one machine begin at different ports. */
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
   * Returns a port that stays reserved for this cluster while its server is down. The kernel could
   * give an ephemeral port to another cluster or to a client's connection.
   */
  public static Endpoint free() throws IOException {
    while (true) {
      int port = FIRST_PORT + PORTS.getAndIncrement() % PORT_COUNT;
      try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
        return new Endpoint("127.0.0.1", socket.getLocalPort());
      } catch (BindException taken) {
        // The port is in use, so try the next one.
      }
    }
  }

  @Override
  public void close() throws IOException {
    nodes.forEach(TestNode::close);
    TestFiles.deleteTree(root);
  }
}
