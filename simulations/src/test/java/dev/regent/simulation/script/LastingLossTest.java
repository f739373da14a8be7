package dev.regent.simulation.script;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@DisplayName("I14: after a lasting loss in any phase, the status's advice leads to a primary")
class LastingLossTest {
  @Test
  void fixedSeedsRecover() {
    List<LastingLoss.Outcome> outcomes = run(LongStream.rangeClosed(52, 68));

    assertThat(outcomes.stream().flatMap(outcome -> outcome.commands().stream()))
        .contains("confirm-fenced --node a", "set-mode --mode availability");
  }

  @Test
  @Tag("lasting-loss")
  void everyNewSeedRecovers() {
    long first = Long.getLong("regent.seed", Instant.now().getEpochSecond());
    System.out.printf("lasting loss: seeds from %d%n", first);

    List<LastingLoss.Outcome> outcomes =
        run(LongStream.range(first, first + Long.getLong("regent.seeds", 1500)));

    for (String phase :
        List.of("Granted", "Primary", "SwitchingOver", "Revoked", "Paused", "Resuming")) {
      assertThat(outcomes)
          .as("a recovery from the loss of the primary in " + phase)
          .anyMatch(one -> one.serves() && one.loss().equals("machine of the primary in " + phase));
    }
  }

  private static List<LastingLoss.Outcome> run(LongStream seeds) {
    List<LastingLoss.Outcome> outcomes = seeds.parallel().mapToObj(LastingLoss::ofSeed).toList();
    assertThat(outcomes.stream().flatMap(outcome -> outcome.failure().stream())).isEmpty();
    return outcomes;
  }
}
