package dev.regent.simulation.script;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.command.Command;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.mutants.scene.zones.ModeChangeInZones;
import dev.regent.simulation.mutants.scene.zones.OtherZoneLost;
import dev.regent.simulation.mutants.scene.zones.PrimaryZoneLost;
import dev.regent.simulation.mutants.scene.zones.StandbyWithoutZone;
import dev.regent.simulation.mutants.scene.zones.StandbysComeAndGo;
import dev.regent.simulation.mutants.scene.zones.WitnessBehindZones;
import dev.regent.simulation.mutants.scene.zones.ZoneKit;
import dev.regent.simulation.mutants.scene.zones.ZonesGivenAndRemoved;
import dev.regent.simulation.world.WorldSettings;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The rules about zones, in the simulator (Z1 to Z3). */
class ZoneScriptTest {
  private static final Duration WATCHED = Duration.ofSeconds(12);
  private static final List<ZoneLayout> LAYOUTS =
      List.of(
          ZoneLayout.PAIR_AND_WITNESS,
          ZoneLayout.THREE_SINGLES,
          ZoneLayout.TWO_PAIRS_AND_WITNESS,
          ZoneLayout.TWO_PAIRS_AND_SINGLE);

  static Stream<Directed> scenes() {
    return Stream.of(
        new PrimaryZoneLost(),
        new OtherZoneLost(),
        new StandbysComeAndGo(),
        new ModeChangeInZones(),
        new StandbyWithoutZone(),
        new ZonesGivenAndRemoved(),
        new WitnessBehindZones());
  }

  @ParameterizedTest
  @MethodSource("scenes")
  void theScenePasses(Directed scene) {
    scene.play();
  }

  /**
   * A cluster whose zones are lost.
   *
   * @param isSwitched whether b is the primary. Without a witness, the coordinator is then another
   *     node, which shares the primary's zone in 2+2+1.
   */
  record Case(ZoneLayout layout, ProtectionMode mode, boolean isSwitched) {
    /** Returns the median of three seeds, because the simulator's disks stall now and then. */
    Duration outage(Consumer<Cluster> fault) {
      return Stream.of(1, 2, 3).map(seed -> outage(fault, seed)).sorted().toList().get(1);
    }

    private Duration outage(Consumer<Cluster> fault, long seed) {
      Cluster cluster =
          Cluster.settled(layout.of(WorldSettings.usual(seed).in(mode).withGuardsRenewing()));
      if (isSwitched) {
        cluster.ask(new Command.Switchover(Optional.of(SceneKit.B), false, "ann"));
        cluster.expectPrimary(SceneKit.B, WATCHED).settle();
      }
      // A witness becomes the coordinator after some calm seconds.
      fault.accept(cluster.runFor(Duration.ofSeconds(6)));
      Duration outage = ZoneKit.longestOutage(cluster, WATCHED);
      cluster.expectService(Duration.ofSeconds(1));
      cluster.requireNothingLost();
      return outage;
    }
  }

  static List<Case> cases() {
    List<Case> all = new ArrayList<>();
    for (ZoneLayout layout : LAYOUTS) {
      all.add(new Case(layout, ProtectionMode.AVAILABILITY, false));
      all.add(new Case(layout, ProtectionMode.AVAILABILITY, true));
      // In protection mode, a pair waits for its lost half.
      if (layout != ZoneLayout.PAIR_AND_WITNESS) {
        all.add(new Case(layout, ProtectionMode.PROTECTION, true));
      }
    }
    return all;
  }

  @Tag("zone-seeds")
  @ParameterizedTest(name = "{0}")
  @MethodSource("cases")
  void aLostZoneCostsAtMostHalfASecondMoreThanTheLostPrimary(Case one) {
    Duration machine = one.outage(cluster -> cluster.powerOff(cluster.primary()));
    List<Duration> zones =
        Stream.of(ZoneLayout.EAST, ZoneLayout.WEST, ZoneLayout.NORTH)
            .map(zone -> one.outage(cluster -> ZoneKit.powerOff(cluster, zone)))
            .toList();
    System.out.printf(
        "%s: the primary %d ms; east, west and north %s ms%n",
        one, machine.toMillis(), zones.stream().map(Duration::toMillis).toList());

    assertThat(zones).allSatisfy(zone -> assertThat(zone).isLessThan(machine.plusMillis(500)));
  }

  @Test
  void aHungStandbyInThePrimarysZoneDelaysCommitsOnlyIfOneOtherStandbyExists() {
    Consumer<Cluster> hang = cluster -> cluster.node(SceneKit.B).freezePostgres(true);
    Duration withOneOther =
        new Case(ZoneLayout.PAIR_AND_SINGLE, ProtectionMode.AVAILABILITY, false).outage(hang);
    Duration withTwoOthers =
        new Case(ZoneLayout.TWO_PAIRS_AND_WITNESS, ProtectionMode.AVAILABILITY, false).outage(hang);
    System.out.printf("hung: %d ms, %d ms%n", withOneOther.toMillis(), withTwoOthers.toMillis());

    assertThat(withOneOther).isBetween(Duration.ofSeconds(1), Duration.ofSeconds(6));
    assertThat(withTwoOthers).isLessThan(Duration.ofMillis(200));
  }

  @Test
  void randomFaultsOfWholeZonesHeal() {
    assertThat(FuzzTest.failures(1, 20, Trial::withZones)).isEmpty();
  }

  @Test
  @Tag("zone-seeds")
  void everyNewSeedIsSafeAndRecovers() {
    long first = Long.getLong("regent.seed", Instant.now().getEpochSecond());

    assertThat(FuzzTest.failures(first, Long.getLong("regent.seeds", 2000), Trial::withZones))
        .isEmpty();
  }
}
