package dev.regent.simulation.script;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.backup.BackupType;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.restore.Restore;
import dev.regent.protocol.state.Phase;
import dev.regent.simulation.world.base.Nanos;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Restores in the simulator (B2 to B5). Every run checks I1, I2 and I13 after each event. */
class RestoreScriptTest {
  private static final Duration BOUND = Duration.ofSeconds(30);

  /** The moments of a restore at which a node can die. */
  enum Moment {
    RESTORING((_, restore) -> restore.isIn(Restore.Restoring.class)),
    READY((_, restore) -> restore.isIn(Restore.Ready.class)),
    ACCEPTED((_, restore) -> restore.isIn(Restore.Accepted.class)),
    SWITCHING((_, restore) -> restore.isIn(Restore.Switching.class)),
    GRANTED((cluster, _) -> cluster.state().phase() instanceof Phase.Granted),
    PROMOTED((_, restore) -> restore.isCompleted());

    @SuppressWarnings("ImmutableEnumChecker") // The lambdas have no state.
    private final BiPredicate<Cluster, RestoreSteps> hasCome;

    Moment(BiPredicate<Cluster, RestoreSteps> hasCome) {
      this.hasCome = hasCome;
    }
  }

  @Test
  void theCopyBecomesThePrimaryAndAFullBackupIsOrdered() {
    Cluster cluster = Nodes.usual(1);
    NodeId standby = cluster.standby();
    RestoreSteps restore = new RestoreSteps(cluster).acceptOn(standby);
    cluster.until("it is complete", BOUND, restore::isCompleted).settle();

    assertThat(cluster.primary()).isEqualTo(standby);
    assertThat(cluster.lost()).isPositive();
    var order = cluster.state().backups().orElseThrow().order().orElseThrow();
    assertThat(order.type()).isEqualTo(BackupType.FULL);
    assertThat(cluster.ledger().entry(order.id()).orElseThrow().event())
        .isInstanceOf(LedgerEvent.Promoted.class);
  }

  @Test
  void aRestoreIsTheWayOutWhenTheRestoredPrimaryIsLostForGood() {
    Cluster cluster = Nodes.usual(2);
    RestoreSteps restore = new RestoreSteps(cluster).acceptOn(Nodes.B);
    stepUntil(cluster, restore, Moment.PROMOTED);
    cluster.runFor(Duration.ofMillis(20)).powerOff(Nodes.B).runFor(BOUND);
    assertThat(cluster.state().phase()).isInstanceOf(Phase.Revoked.class);

    restore.acceptOn(Nodes.A);
    cluster.expectPrimary(Nodes.A, BOUND).powerOn(Nodes.B).settle();
  }

  static Stream<Arguments> deaths() {
    return Stream.of(Moment.values())
        .flatMap(moment ->
            Stream.of(Nodes.A, Nodes.B, Nodes.W).map(victim -> Arguments.of(moment, victim)));
  }

  @ParameterizedTest
  @Tag("seeds")
  @MethodSource("deaths")
  void aNodeDies(Moment moment, NodeId victim) {
    for (NodeId restoring : List.of(Nodes.A, Nodes.B)) {
      Cluster cluster = Nodes.usual(10 + moment.name().length());
      RestoreSteps restore = new RestoreSteps(cluster).order(restoring);
      if (moment.compareTo(Moment.READY) > 0) {
        restore.await(Restore.Ready.class).accept();
      }
      stepUntil(cluster, restore, moment);
      cluster.powerOff(victim).runFor(Duration.ofSeconds(12));
      boolean isPastNoReturn = victim.equals(restoring) && restore.isCompleted();
      if (!isPastNoReturn) {
        cluster.expectService(BOUND);
      }
      cluster.powerOn(victim).settle();

      boolean isAccepted = moment.compareTo(Moment.READY) > 0;
      assertThat(restore.isCompleted())
          .isEqualTo(isPastNoReturn || (isAccepted && !victim.equals(restoring)));
      assertThat(cluster.lost() > 0).isEqualTo(restore.isCompleted());
    }
  }

  private static void stepUntil(Cluster cluster, RestoreSteps restore, Moment moment) {
    long end = cluster.world().now() + Nanos.of(BOUND);
    while (!moment.hasCome.test(cluster, restore)) {
      assertThat(cluster.world().step(end)).as("%s comes", moment).isTrue();
    }
  }

  @Test
  @Tag("seeds")
  void manyRandomSchedulesAreSafeAndComeGood() {
    assertThat(failures(Long.getLong("regent.seed", 1), Long.getLong("regent.seeds", 30)))
        .isEmpty();
  }

  private static List<String> failures(long first, long count) {
    return LongStream.range(first, first + count)
        .parallel()
        .mapToObj(seed -> Trial.with(FaultKind.RESTORE, seed, 60 * Nanos.SECOND).failure())
        .flatMap(Optional::stream)
        .toList();
  }
}
