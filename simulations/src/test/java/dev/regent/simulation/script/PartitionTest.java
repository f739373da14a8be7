package dev.regent.simulation.script;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.world.postgres.ByHand;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests all five partitions of primary (P), standby (S) and witness (W), and every one-way cut. */
class PartitionTest {
  private static final Duration LONG = Duration.ofSeconds(15);

  private record Roles(NodeId primary, NodeId standby, NodeId witness) {}

  private static Roles rolesOf(Cluster cluster) {
    return new Roles(cluster.primary(), cluster.standby(), Nodes.W);
  }

  static List<Long> seeds() {
    return List.of(1L, 2L, 3L);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void serviceContinuesWithoutAPartition(long seed) {
    Cluster cluster = Nodes.usual(seed);

    cluster.runFor(LONG);

    cluster.expectService(Duration.ofSeconds(1));
  }

  /** {P} | {S, W}: the standby takes over. */
  @ParameterizedTest
  @MethodSource("seeds")
  void theStandbyReplacesAnIsolatedPrimary(long seed) {
    Cluster cluster = Nodes.usual(seed);
    Roles roles = rolesOf(cluster);

    cluster.isolate(roles.primary());

    cluster.expectPrimary(roles.standby(), Nodes.FAILOVER);
    cluster.runFor(LONG).heal().settle().expectPrimary(roles.standby(), LONG);
  }

  /** S6: the clients cancel their commits in every test, and only the library makes that safe. */
  @ParameterizedTest
  @MethodSource("seeds")
  void anIsolatedPrimaryLosesRowsWithoutTheCommitLibrary(long seed) {
    Cluster cluster = Nodes.usual(seed);
    NodeId primary = cluster.primary();
    new ByHand(cluster.world().server(primary)).unprotectCommits();
    assertThatThrownBy(() -> cluster.isolate(primary).runFor(LONG).requireNothingLost())
        .hasMessageContaining("S1: row");
  }

  /** {S} | {P, W}: the primary continues without a synchronous standby. */
  @ParameterizedTest
  @MethodSource("seeds")
  void thePrimaryContinuesWithoutAnIsolatedStandby(long seed) {
    Cluster cluster = Nodes.usual(seed);
    Roles roles = rolesOf(cluster);

    cluster.isolate(roles.standby()).runFor(Duration.ofSeconds(6));

    cluster.expectService(Duration.ofSeconds(1));
    cluster.runFor(LONG).expectPrimary(roles.primary(), Duration.ZERO);
    cluster.heal().settle();
  }

  /** {W} | {P, S}: the primary continues. */
  @ParameterizedTest
  @MethodSource("seeds")
  void thePrimaryContinuesWithoutAnIsolatedWitness(long seed) {
    Cluster cluster = Nodes.usual(seed);
    Roles roles = rolesOf(cluster);

    cluster.isolate(roles.witness()).runFor(LONG);

    cluster.expectService(Duration.ofSeconds(1));
    cluster.expectPrimary(roles.primary(), Duration.ZERO).heal().settle();
  }

  /** {P} | {S} | {W}: no node serves. After the partition heals, a node with every row does. */
  @ParameterizedTest
  @MethodSource("seeds")
  void noNodeServesWhileAllAreIsolated(long seed) {
    Cluster cluster = Nodes.usual(seed);
    Roles roles = rolesOf(cluster);

    cluster
        .isolate(roles.primary())
        .isolate(roles.standby())
        .isolate(roles.witness())
        .runFor(LONG)
        .heal()
        .settle();
  }

  /**
   * Cuts and heals each of the six directions. Whichever node is the primary, service continues.
   */
  @ParameterizedTest
  @MethodSource("seeds")
  void serviceSurvivesEveryOneWayCut(long seed) {
    for (NodeId from : List.of(Nodes.A, Nodes.B, Nodes.W)) {
      for (NodeId to : List.of(Nodes.A, Nodes.B, Nodes.W)) {
        if (!from.equals(to)) {
          Cluster cluster = Nodes.usual(seed);
          cluster.cut(from, to).runFor(LONG);
          cluster.expectService(Nodes.FAILOVER);
          cluster.heal().settle();
        }
      }
    }
  }

  /** R7: the primary sees the standby but not the witness; the witness sees both. */
  @ParameterizedTest
  @MethodSource("seeds")
  void serviceSurvivesACutBetweenPrimaryAndWitness(long seed) {
    Cluster cluster = Nodes.usual(seed);
    Roles roles = rolesOf(cluster);

    cluster.cutBoth(roles.primary(), roles.witness()).runFor(LONG);
    cluster.expectService(Nodes.FAILOVER);
    cluster.heal().settle();
  }

  /** The two data nodes do not see each other; the witness sees both. */
  @ParameterizedTest
  @MethodSource("seeds")
  void serviceSurvivesACutBetweenTheDataNodes(long seed) {
    Cluster cluster = Nodes.usual(seed);
    Roles roles = rolesOf(cluster);

    cluster.cutBoth(roles.primary(), roles.standby()).runFor(LONG);

    cluster.expectService(Duration.ofSeconds(1));
    cluster.heal().settle();
  }
}
