package dev.regent.controller.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.controller.ledger.Leadership;
import dev.regent.protocol.event.RevokeReason;
import dev.regent.protocol.state.Phase;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The readers' checks on a standby that receives no WAL. */
class StaleReadsTest {
  @AutoClose private final RunningServer server = new RunningServer();

  @Test
  void aStandbyThatDoesNotStreamPassesOnlyForStaleReads() {
    server.access.become(
        Samples.voter(
            Samples.B,
            Samples.following(Optional.of(Samples.W), 100),
            Samples.PRIMARY_ON_A,
            Samples.healthyBoard()),
        Reports.standby().notStreaming(),
        100);

    assertThat(code("/readiness")).isEqualTo(503);
    assertThat(code("/replica")).isEqualTo(503);
    assertThat(code("/read-only")).isEqualTo(503);
    assertThat(code("/replica?stale=true")).isEqualTo(200);
    assertThat(code("/replica?stale=true&replication_state=streaming")).isEqualTo(503);
  }

  @ParameterizedTest
  @CsvSource({"100, 200", "60000, 503"})
  void duringAFailoverAStandbyPassesOnlyWhileItHasAMajority(long leaderSilentMillis, int expected) {
    Phase revoked =
        new Phase.Revoked(
            Samples.TOKEN,
            Samples.SESSION_A,
            RevokeReason.SWITCHOVER,
            Optional.empty(),
            false,
            false);
    Leadership leadership = Samples.following(Optional.of(Samples.W), leaderSilentMillis);
    server.access.become(
        Samples.voter(Samples.B, leadership, revoked, Samples.healthyBoard()),
        Reports.standby().notStreaming(),
        100);

    assertThat(code("/replica")).isEqualTo(expected);
  }

  private int code(String path) {
    return server.get(path).code();
  }
}
