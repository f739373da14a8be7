package dev.regent.agent.engine.postgres.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class SlowStartWatchTest {
  @Test
  void refusedLoginsSayNothingOfTheStart() {
    String reason =
        "2026-01-02 03:04:05.678 UTC [7] FATAL:  could not receive data from WAL stream: ERROR:"
            + "  requested WAL segment 000000020000000000000003 has already been removed";

    assertThat(
            SlowStartWatch.lastOf(
                List.of(
                    "2026-01-02 03:04:05.000 UTC [7] LOG:  entering standby mode",
                    reason,
                    "",
                    "2026-01-02 03:04:06.000 UTC [9] FATAL:  the database system is starting up",
                    "2026-01-02 03:04:07.000 UTC [9] FATAL:  the database system is not yet ...",
                    "2026-01-02 03:04:07.000 UTC [9] DETAIL:  Consistent recovery state ...")))
        .isEqualTo(reason);
  }
}
