package dev.regent.controller.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.controller.http.view.ReadersAddressOwner;
import dev.regent.controller.ledger.Leadership;
import dev.regent.controller.role.view.Observations;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.NodeTags;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.report.WarningCode;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ReadersSeatTest {
  private static final Leadership FOLLOWS_W = Samples.following(Optional.of(Samples.W), 100);

  @Test
  void aStandbyHoldsTheReadersAddressAndOtherwiseThePrimary() {
    assertThat(seat(Samples.primary())).hasValue(Samples.B);
    assertThat(seat(with(Reports.standby().notStreaming()))).hasValue(Samples.A);
    assertThat(seat(with(Reports.standby().closed()))).hasValue(Samples.A);
    assertThat(seat(with(Reports.standby().with(PostgresStatus.STARTING)))).hasValue(Samples.A);
    assertThat(
            seat(
                Samples.tagged(
                    new NodeTags(
                        false,
                        false,
                        true,
                        false,
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty()))))
        .hasValue(Samples.A);
  }

  @Test
  void aStandbyWithoutALinkLeavesTheReadersAddressToThePrimary() {
    assertThat(seat(with(Reports.standby().withWarning(WarningCode.VIP.text(), "eth1 is down"))))
        .hasValue(Samples.A);
  }

  @Test
  void noNodeKeepsTheReadersAddressWithoutAMajority() {
    Leadership alone = Samples.following(Optional.of(Samples.W), 60_000);

    assertThat(seat(Samples.voter(Samples.B, alone, Samples.PRIMARY_ON_A, Samples.healthyBoard())))
        .isEmpty();
  }

  private static VoterState with(Reports standby) {
    Observations reports =
        Observations.EMPTY
            .with(Reports.primary().build(), Samples.ago(100))
            .with(standby.build(), Samples.ago(100));
    return Samples.voter(Samples.A, FOLLOWS_W, Samples.PRIMARY_ON_A, reports);
  }

  private static Optional<NodeId> seat(VoterState voter) {
    return ReadersAddressOwner.of(voter, Samples.NOW);
  }
}
