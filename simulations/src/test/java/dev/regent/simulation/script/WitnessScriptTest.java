package dev.regent.simulation.script;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.simulation.world.base.Nanos;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A witness that keeps WAL, under random faults. The scenes of its mutants cover each loss. */
class WitnessScriptTest {

  @Test
  void randomSchedulesAreSafeAndConverge() {
    assertThat(failures(2, FaultKind.CUT_REPLICATION)).isEmpty();
  }

  @Tag("seeds")
  @ParameterizedTest
  @EnumSource(names = {"CUT_REPLICATION", "RESTORE", "UPGRADE", "ONLINE_UPGRADE"})
  void randomSchedulesWithOtherOperationsAreSafeAndConverge(FaultKind other) {
    assertThat(failures(Long.getLong("regent.seeds", 10), other)).isEmpty();
  }

  private static List<String> failures(long count, FaultKind other) {
    List<FaultKind> kinds =
        List.of(
            FaultKind.WITNESS_WAL,
            FaultKind.POWER,
            FaultKind.KILL_POSTMASTER,
            FaultKind.FREEZE_NODE,
            other);
    return LongStream.iterate(Long.getLong("regent.seed", 1), seed -> seed + 1)
        .mapToObj(Variants::of)
        .filter(settings -> !settings.witnesses().isEmpty())
        .limit(count)
        .flatMap(settings -> Trial.run(settings, 60 * Nanos.SECOND, kinds).failure().stream())
        .toList();
  }
}
