package dev.regent.agent.engine.postgres.archive;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ArchiverHealthTest {
  private static final Optional<String> SEGMENT = Optional.of("000000010000000000000007");

  @Test
  void aFailureIsNoProblemIfTheNextTrySucceeds() {
    ArchiverHealth failing = ArchiverHealth.of(look(0, 3, SEGMENT, 1));
    assertThat(failing.problem()).isEmpty();
    assertThat(failing.next(look(10, 4, Optional.empty(), 0)).problem()).isEmpty();
  }

  @Test
  void aFailureThatStaysNamesTheFileAndHowManyWait() {
    ArchiverHealth health =
        ArchiverHealth.of(look(0, 3, SEGMENT, 1))
            .next(look(10, 3, SEGMENT, 2))
            .next(look(20, 3, SEGMENT, 17));
    assertThat(health.problem().orElseThrow())
        .contains("archiving of " + SEGMENT.get() + " fails")
        .contains("at least 10 WAL files wait");
    assertThat(health.next(look(30, 20, Optional.empty(), 0)).problem()).isEmpty();
  }

  @Test
  void anArchiverThatDoesNothingForMinutesIsAProblem() {
    ArchiverHealth health = ArchiverHealth.of(look(0, 3, Optional.empty(), 1));
    ArchiverHealth busy = health.next(look(299, 4, Optional.empty(), 5));
    assertThat(busy.next(look(301, 4, Optional.empty(), 5)).problem()).isEmpty();
    assertThat(health.next(look(301, 3, Optional.empty(), 5)).problem().orElseThrow())
        .contains("nothing was archived for 5 minutes");
  }

  @Test
  void waitingWalWithoutACommandIsAProblemAtOnce() {
    ArchiverHealth health =
        ArchiverHealth.of(new ArchiverHealth.Look(Duration.ZERO, 0, Optional.empty(), false, 2));
    assertThat(health.problem().orElseThrow()).contains("there is no archive_command");
  }

  private static ArchiverHealth.Look look(
      int seconds, long archived, Optional<String> failing, long waiting) {
    return new ArchiverHealth.Look(Duration.ofSeconds(seconds), archived, failing, true, waiting);
  }
}
