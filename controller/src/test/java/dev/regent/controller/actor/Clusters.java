package dev.regent.controller.actor;

import dev.regent.config.settings.ClusterSecurity;
import dev.regent.config.settings.ClusterSettings;
import dev.regent.config.settings.DataNodeSettings;
import dev.regent.config.settings.DatabaseSettings;
import dev.regent.config.settings.NodeRole;
import dev.regent.config.settings.NodeSettings;
import dev.regent.config.settings.timing.Profile;
import dev.regent.controller.TestPorts;
import dev.regent.controller.voter.VoterSetup;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.ProtectionMode;
import java.util.List;
import java.util.Optional;

/** A cluster of two data nodes and a witness, each on its own loopback address. */
public final class Clusters {
  public static final DatabaseName ORDERS = new DatabaseName("orders");
  public static final NodeId A = new NodeId("a");
  public static final NodeId B = new NodeId("b");
  public static final NodeId W = new NodeId("w");

  private Clusters() {}

  /** Returns a cluster that is not secured. */
  static ClusterSettings three() {
    return three(Optional.empty());
  }

  static ClusterSettings three(Optional<ClusterSecurity> security) {
    List<Integer> ports = List.of(TestPorts.free(), TestPorts.free(), TestPorts.free());
    return new ClusterSettings(
        "test",
        List.of(
            node(A, NodeRole.DATA, "127.0.77.1", ports),
            node(B, NodeRole.DATA, "127.0.77.2", ports),
            node(W, NodeRole.WITNESS, "127.0.77.3", ports)),
        Profile.DEFAULT.lease(),
        Profile.DEFAULT.election(),
        List.of(orders()),
        security);
  }

  static DatabaseSettings orders() {
    return new DatabaseSettings(
        ORDERS,
        List.of(A, B, W),
        ProtectionMode.AVAILABILITY,
        1,
        0,
        List.of(
            new DataNodeSettings(A, new Endpoint("127.0.77.1", 5432), 100),
            new DataNodeSettings(B, new Endpoint("127.0.77.2", 5432), 100)),
        Optional.empty(),
        Profile.DEFAULT.roles(),
        Optional.empty(),
        Optional.empty(),
        false);
  }

  public static VoterSetup setup(NodeId self) {
    return new VoterSetup(
        self,
        orders(),
        Profile.DEFAULT.lease(),
        Profile.DEFAULT.election(),
        orders().votersInOrder(),
        "hash",
        "machine-" + self,
        List.of(),
        Optional.empty());
  }

  /** A clock for tests. System.nanoTime is enough on one machine that is never suspended. */
  public static MonotonicTime now() {
    return new MonotonicTime(System.nanoTime());
  }

  private static NodeSettings node(NodeId id, NodeRole role, String host, List<Integer> ports) {
    return new NodeSettings(
        id, role, host, ports.get(0), ports.get(1), ports.get(2), Optional.empty());
  }
}
