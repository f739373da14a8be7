package dev.regent.controller.role;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.controller.role.choice.Reason;
import dev.regent.controller.role.choice.RoleDecision;
import dev.regent.controller.role.witness.WitnessView;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.event.RevokeReason;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.state.Phase;
import dev.regent.protocol.witness.StoreId;
import dev.regent.protocol.witness.StoreMark;
import dev.regent.protocol.witness.WitnessPlan;
import dev.regent.protocol.witness.WitnessWal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("N4: while S has the witness, only a node that has fetched its WAL is a candidate")
class N4WitnessTest {
  private static final StoreId STORE = new StoreId(7);
  private static final RoleDecision WAIT = new RoleDecision.Hold(Reason.WAITING_FOR_WITNESS_WAL);

  static Reason reasonWhileFetching() {
    return ((RoleDecision.Hold) revoked(Given.B, Given.W).report(answer(Given.B, 400)).decide())
        .reason();
  }

  @Test
  void theWalOfAnotherStoreDoesNotCount() {
    assertThat(revoked(Given.W).report(answer(Given.B, 500).fetched(new StoreId(8))).decide())
        .isEqualTo(WAIT);
    assertThat(granted(revoked(Given.W).report(answer(Given.B, 500).fetched(STORE))))
        .contains(Given.B);
  }

  @Test
  void everyDataNodeInTheSetMustAnswerAndNoneMayBeAhead() {
    ViewBuilder view =
        revoked(Given.B, Given.C, Given.W).report(answer(Given.B, 500).fetched(STORE));
    assertThat(granted(view)).isEmpty();
    assertThat(view.report(answer(Given.C, 600)).decide()).isEqualTo(WAIT);

    assertThat(
            granted(
                revoked(Given.B, Given.C, Given.W)
                    .report(answer(Given.B, 500).fetched(STORE))
                    .report(answer(Given.C, 400))))
        .contains(Given.B);
  }

  @Test
  void anOperatorHearsOfAPossibleLossOnlyAfterTheFetchHasFailed() {
    assertThat(Survivors.mayLackWrites(revoked(Given.W).report(answer(Given.B, 400)).build()))
        .isEmpty();
    assertThat(
            Survivors.mayLackWrites(
                revoked(Given.W).report(answer(Given.B, 400).failingWith("witness-fetch")).build()))
        .containsExactly(Given.B);
  }

  @Test
  void anOperatorsFailoverWaitsForTheFetchAlthoughTheOldPrimaryIsBack() {
    for (boolean acceptsLoss : List.of(false, true)) {
      assertThat(ordered(acceptsLoss).report(answer(Given.B, 400)).decide()).isEqualTo(WAIT);
      assertThat(granted(ordered(acceptsLoss).report(answer(Given.B, 500).fetched(STORE))))
          .contains(Given.B);
    }
  }

  @Test
  void theWaitLastsUntilTheServerAnswersAfterTheFetch() {
    ReportBuilder restarting = answer(Given.B, 500).fetched(STORE).status(PostgresStatus.STARTING);

    assertThat(ordered(false).report(restarting).decide()).isEqualTo(WAIT);
  }

  @Test
  void aFailedFetchLosesCommitsOnlyIfTheOperatorHasAcceptedThat() {
    ReportBuilder failed = answer(Given.B, 400).failingWith("witness-fetch");

    assertThat(granted(ordered(false).report(failed))).contains(Given.A);
    assertThat(granted(ordered(true).report(failed))).contains(Given.B);
    assertThat(ordered(true).report(failed.copying()).decide()).as("a new attempt").isEqualTo(WAIT);
  }

  @Test
  void aNodeThatNeverGetsItsInstructionIsAwaitedOnlyForTheSuspectTime() {
    ReportBuilder deaf = ReportBuilder.standby(Given.B).at(Given.at(Given.TL2, 400));

    assertThat(ordered(false).report(deaf).asked(Duration.ofSeconds(1)).decide()).isEqualTo(WAIT);
    assertThat(granted(ordered(false).report(deaf).asked(Duration.ofSeconds(10))))
        .contains(Given.A);
  }

  @Test
  void anAcceptedLossPrefersTheNodeThatLosesNothing() {
    ReportBuilder diverged = answer(Given.C, 400).at(Given.at(Given.TL3, 450));

    assertThat(granted(ordered(true).report(diverged).report(answer(Given.B, 500).fetched(STORE))))
        .contains(Given.B);
  }

  @Test
  void theWitnessCannotConfirmWhileNoPrimaryServes() {
    assertThat(WitnessView.of(revoked(Given.W).build()).orElseThrow().canConfirm()).isFalse();
  }

  /** An operator has revoked a, which has already answered. */
  private static ViewBuilder ordered(boolean acceptsLoss) {
    return revoked(RevokeReason.OPERATOR, acceptsLoss, Given.W).report(answer(Given.A, 500));
  }

  private static Optional<NodeId> granted(ViewBuilder view) {
    return view.decide() instanceof RoleDecision.Propose(LedgerEvent.PrimaryGranted grant)
        ? Optional.of(grant.holder().node())
        : Optional.empty();
  }

  private static ReportBuilder answer(NodeId node, long lsn) {
    return ReportBuilder.standby(node)
        .cut(Given.REVISION, ViewBuilder.ROUND)
        .at(Given.at(Given.TL2, lsn));
  }

  private static ViewBuilder revoked(NodeId... members) {
    return revoked(RevokeReason.SILENT, false, members);
  }

  private static ViewBuilder revoked(RevokeReason reason, boolean acceptsLoss, NodeId... members) {
    var store = new StoreMark(STORE, Given.at(Given.TL2, 400));
    return ViewBuilder.in(
            new Phase.Revoked(
                Given.T1, Given.session(Given.A), reason, Optional.empty(), false, acceptsLoss))
        .dataNodes(Given.A, Given.B, Given.C)
        .sync(Given.sync(1, members))
        .witness(WitnessWal.of(new WitnessPlan(Given.W, 7483, 1L << 30)).with(store))
        .asked(Duration.ofSeconds(2));
  }
}
