package dev.regent.simulation.script;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.ProtectionMode;
import dev.regent.simulation.mutants.scene.slow.BasicFault;
import dev.regent.simulation.mutants.scene.slow.FailoverBesideWitness;
import dev.regent.simulation.mutants.scene.slow.SlowMotion;
import dev.regent.simulation.mutants.scene.slow.SlowStep;
import dev.regent.simulation.mutants.scene.slow.StandbyDuringCheckpoint;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every basic fault inside every long step, in the simulator. */
class SlowMotionScriptTest {
  static List<SlowMotion> matrix() {
    List<SlowMotion> all = new ArrayList<>();
    for (SlowStep step : SlowStep.values()) {
      for (BasicFault fault : BasicFault.values()) {
        for (ProtectionMode mode :
            List.of(ProtectionMode.AVAILABILITY, ProtectionMode.PROTECTION)) {
          long seed = Long.getLong("regent.seed", 1) + all.size();
          all.add(new SlowMotion(step, fault, mode, true, seed));
          all.add(new SlowMotion(step, fault, mode, false, seed + 1));
        }
      }
    }
    all.removeIf(one -> one.step() == SlowStep.FETCH && !one.witnessKeepsWal());
    return all;
  }

  @Tag("long-steps")
  @ParameterizedTest(name = "{0}")
  @MethodSource("matrix")
  void noRowIsLostAndTheClusterHeals(SlowMotion scene) {
    scene.play();
  }

  @Test
  void anOperatorsFailoverFetchesTheWitnessesWal() {
    new FailoverBesideWitness().play();
  }

  @Test
  void theSynchronousRuleChangesDuringACheckpoint() {
    new StandbyDuringCheckpoint().play();
  }

  @Test
  @Tag("long-steps")
  void everyNewSeedIsSafeAndRecovers() {
    long first = Long.getLong("regent.seed", Instant.now().getEpochSecond());

    assertThat(FuzzTest.failures(first, Long.getLong("regent.seeds", 2000), Trial::withLongSteps))
        .isEmpty();
  }

  @Test
  void randomFaultsInsideLongStepsHeal() {
    assertThat(FuzzTest.failures(1, 20, Trial::withLongSteps)).isEmpty();
  }
}
