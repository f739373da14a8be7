package dev.regent.simulation.script;

import static dev.regent.simulation.script.UpgradeSteps.stepUntil;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.upgrade.Upgrade;
import dev.regent.simulation.world.base.Nanos;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Major upgrades in the simulator (U1 to U9). Every run checks I1 and I2 after each event. */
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

  @ParameterizedTest
  @Tag("seeds")
  @EnumSource(names = {"UPGRADE", "ONLINE_UPGRADE"})
  void manyRandomSchedulesAreSafeAndComeGood(FaultKind kind) {
    long first = Long.getLong("regent.seed", 1);
    assertThat(
            LongStream.range(first, first + Long.getLong("regent.seeds", 30))
                .parallel()
                .mapToObj(seed -> Trial.with(kind, seed, 60 * Nanos.SECOND).failure())
                .flatMap(Optional::stream)
                .toList())
        .isEmpty();
  }

  private static Upgrade upgrade(Cluster cluster) {
    return cluster.state().upgrade().orElseThrow();
  }

  @Test
  void anOnlineUpgradeGoesForwardBackAndForwardWithEveryRow() {
    Cluster cluster = Nodes.usual(3);
    var old = cluster.state().systemId();
    UpgradeSteps.startOnline(cluster.world());
    for (boolean isOld : List.of(false, true, false)) {
      stepUntil(cluster, Upgrade.Stage.REPLICATING);
      UpgradeSteps.switchVersions(cluster.settle().world());
      stepUntil(cluster, Upgrade.Stage.SYNCHRONIZING);
      assertThat(cluster.state().systemId().equals(old)).isEqualTo(isOld);
    }
    UpgradeSteps.keep(cluster.settle().world());
    stepUntil(cluster, Upgrade.Stage.COMPLETED);
    assertThat(cluster.settle().lost()).isZero();
  }

  static Stream<Arguments> onlineDeaths() {
    return Stream.of(
            Upgrade.Stage.REPLICATING,
            Upgrade.Stage.STOPPING,
            Upgrade.Stage.SWITCHING,
            Upgrade.Stage.SYNCHRONIZING)
        .flatMap(stage ->
            Stream.of(Nodes.A, Nodes.B, Nodes.W).map(victim -> Arguments.of(stage, victim)));
  }

  @ParameterizedTest
  @Tag("seeds")
  @MethodSource("onlineDeaths")
  void aNodeDiesDuringAnOnlineUpgrade(Upgrade.Stage stage, NodeId victim) {
    Cluster cluster = Nodes.usual(20 + stage.name().length());
    UpgradeSteps.startOnline(cluster.world());
    stepUntil(cluster, Upgrade.Stage.REPLICATING);
    if (stage != Upgrade.Stage.REPLICATING) {
      UpgradeSteps.switchVersions(cluster.world());
      stepUntil(cluster, stage);
    }
    cluster.powerOff(victim).runFor(Duration.ofSeconds(12));
    cluster.expectService(BOUND);
    cluster.powerOn(victim).settle();
    assertThat(upgrade(cluster).isReplicating())
        .as("the upgrade continues")
        .isEqualTo(!victim.equals(Nodes.A));
    assertThat(cluster.lost()).isZero();
  }
}
