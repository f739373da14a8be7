package dev.regent.simulation.script;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.upgrade.Upgrade;
import dev.regent.simulation.world.base.Nanos;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Major upgrades in the simulator (U1 to U5). Every run checks I1 and I2 after each event. */
class UpgradeScriptTest {
  private static final Duration BOUND = Duration.ofSeconds(60);

  @Test
  void theClusterReturnsWithANewSystemIdentifierAndEveryRow() {
    Cluster cluster = Nodes.usual(1);
    var before = cluster.state().systemId();
    UpgradeSteps.start(cluster.world());
    stepUntil(cluster, Upgrade.Stage.COMPLETED);
    cluster.settle();
    assertThat(cluster.state().systemId()).isPresent().isNotEqualTo(before);
    assertThat(cluster.lost()).isZero();
  }

  @Test
  void anAbortedUpgradeEndsOnTheOldVersion() {
    Cluster cluster = Nodes.usual(2);
    var before = cluster.state().systemId();
    UpgradeSteps.start(cluster.world());
    stepUntil(cluster, Upgrade.Stage.CONVERTING);
    UpgradeSteps.abort(cluster.world());
    stepUntil(cluster, Upgrade.Stage.ABORTED);
    cluster.settle();
    assertThat(cluster.state().systemId()).isEqualTo(before);
    assertThat(cluster.lost()).isZero();
  }

  static Stream<Arguments> deaths() {
    return Stream.of(
            Upgrade.Stage.STOPPING,
            Upgrade.Stage.CONVERTING,
            Upgrade.Stage.LINKING,
            Upgrade.Stage.SWITCHING,
            Upgrade.Stage.FINISHING)
        .flatMap(stage ->
            Stream.of(Nodes.A, Nodes.B, Nodes.W).map(victim -> Arguments.of(stage, victim)));
  }

  @ParameterizedTest
  @Tag("seeds")
  @MethodSource("deaths")
  void aNodeDies(Upgrade.Stage stage, NodeId victim) {
    Cluster cluster = Nodes.usual(10 + stage.name().length());
    UpgradeSteps.start(cluster.world());
    stepUntil(cluster, stage);
    boolean wasCommitted = upgrade(cluster).isCommitted();
    cluster.powerOff(victim).runFor(Duration.ofSeconds(12));
    cluster.expectService(BOUND);
    cluster
        .powerOn(victim)
        .until("it has ended", BOUND, () -> !upgrade(cluster).isRunning())
        .settle();
    assertThat(upgrade(cluster).isCommitted()).isEqualTo(wasCommitted || victim.equals(Nodes.W));
    assertThat(cluster.lost()).isZero();
  }

  @Test
  @Tag("seeds")
  void manyRandomSchedulesAreSafeAndComeGood() {
    long first = Long.getLong("regent.seed", 1);
    assertThat(
            LongStream.range(first, first + Long.getLong("regent.seeds", 30))
                .parallel()
                .mapToObj(seed -> Trial.with(FaultKind.UPGRADE, seed, 60 * Nanos.SECOND).failure())
                .flatMap(Optional::stream)
                .toList())
        .isEmpty();
  }

  private static Upgrade upgrade(Cluster cluster) {
    return cluster.state().upgrade().orElseThrow();
  }

  private static void stepUntil(Cluster cluster, Upgrade.Stage stage) {
    long end = cluster.world().now() + Nanos.of(BOUND);
    while (cluster.state().upgrade().filter(one -> one.stage() == stage).isEmpty()) {
      assertThat(cluster.world().step(end)).as("%s comes: %s", stage, cluster.state()).isTrue();
    }
  }
}
