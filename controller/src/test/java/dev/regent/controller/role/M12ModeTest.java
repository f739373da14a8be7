package dev.regent.controller.role;

import static dev.regent.controller.role.Outcome.accepted;
import static dev.regent.controller.role.Outcome.hold;
import static dev.regent.controller.role.Outcome.proposed;
import static dev.regent.controller.role.Outcome.refused;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.controller.role.choice.Reason;
import dev.regent.controller.role.choice.RoleDecision;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.Revision;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.SyncSet;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.message.CommandResult.Kind;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.state.ModeOrder;
import dev.regent.protocol.state.Phase;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("M12: changing the replication mode and the number of synchronous standbys")
class M12ModeTest {
  private static final Revision ORDERED = Given.revision(3, 15);
  private static final Revision BEFORE = Given.revision(3, 14);

  @Test
  @DisplayName("M12: a mode change keeps the values that it does not name")
  void aModeChangeKeepsTheValuesThatItDoesNotName() {
    ViewBuilder three = serving().dataNodes(Given.A, Given.B, Given.C);
    assertThat(accepted(three.build(), mode(ProtectionMode.PERFORMANCE)))
        .isEqualTo(new LedgerEvent.ModeOrdered(ProtectionMode.PERFORMANCE, 1, "ann"));
    assertThat(accepted(three.build(), confirmations(2)))
        .isEqualTo(new LedgerEvent.ModeOrdered(ProtectionMode.AVAILABILITY, 2, "ann"));
  }

  @Test
  @DisplayName("M12, I14: the only data node can leave protection mode, as after a recovery")
  void theOnlyDataNodeCanLeaveProtectionMode() {
    ViewBuilder alone = serving().mode(ProtectionMode.PROTECTION).dataNodes(Given.A);

    assertThat(accepted(alone.build(), mode(ProtectionMode.AVAILABILITY)))
        .isEqualTo(new LedgerEvent.ModeOrdered(ProtectionMode.AVAILABILITY, 1, "ann"));
  }

  @Test
  @DisplayName("M12: an impossible, redundant or untimely mode change is refused")
  void anImpossibleRedundantOrUntimelyModeChangeIsRefused() {
    assertThat(refused(serving().build(), confirmations(2))).isEqualTo(Kind.INVALID);
    assertThat(refused(serving().build(), confirmations(0))).isEqualTo(Kind.INVALID);
    assertThat(refused(serving().build(), mode(ProtectionMode.AVAILABILITY)))
        .isEqualTo(Kind.CONFLICT);
    for (Phase phase : Given.phases()) {
      if (!(phase instanceof Phase.Primary)) {
        assertThat(refused(ViewBuilder.in(phase).build(), mode(ProtectionMode.PROTECTION)))
            .isEqualTo(Kind.CONFLICT);
      }
    }
    ViewBuilder relaxing = serving().order(order(ProtectionMode.PERFORMANCE, Optional.empty()));
    assertThat(refused(relaxing.build(), mode(ProtectionMode.AVAILABILITY)))
        .isEqualTo(Kind.CONFLICT);
  }

  @Test
  @DisplayName(
      "M12: performance mode begins at the LSN at which commits stopped waiting for a standby")
  void performanceModeBeginsOnceCommitsWaitForNoStandby() {
    SyncRule one = new SyncRule(1, List.of(Given.B));
    assertThat(relaxing(new NodeReport.Sync(BEFORE, SyncRule.NONE, Given.lsn(450))))
        .isEqualTo(hold(Reason.STEADY));
    assertThat(relaxing(new NodeReport.Sync(ORDERED, one, Given.lsn(450))))
        .isEqualTo(hold(Reason.STEADY));
    assertThat(proposed(relaxing(new NodeReport.Sync(ORDERED, SyncRule.NONE, Given.lsn(450)))))
        .isEqualTo(new LedgerEvent.ModeRelaxed(Given.at(Given.TL2, 450)));
  }

  @Test
  @DisplayName("M12: a candidate needs every commit from before performance mode began")
  void aCandidateNeedsEveryCommitFromBeforePerformanceMode() {
    ViewBuilder view =
        ViewBuilder.in(Given.revoked())
            .mode(ProtectionMode.PERFORMANCE)
            .sync(SyncSet.ALONE)
            .asked(Duration.ofSeconds(2))
            .reportAged(ReportBuilder.primary(Given.A), Duration.ofSeconds(9))
            .report(ReportBuilder.answer(Given.B).at(Given.at(Given.TL2, 499)));
    assertThat(Outcome.granted(view.decide()).holder()).isEqualTo(Given.ON_B);
    ViewBuilder promised =
        view.order(order(ProtectionMode.PERFORMANCE, Optional.of(Given.at(Given.TL2, 500))));
    assertThat(promised.decide()).isEqualTo(hold(Reason.CANDIDATES_LAG));
  }

  private static RoleDecision relaxing(NodeReport.Sync sync) {
    return serving()
        .order(order(ProtectionMode.PERFORMANCE, Optional.empty()))
        .report(ReportBuilder.primary(Given.A).inForce(sync))
        .decide();
  }

  private static ViewBuilder serving() {
    return ViewBuilder.in(Given.primary());
  }

  private static ModeOrder order(ProtectionMode mode, Optional<WalPosition> reached) {
    return new ModeOrder(ORDERED, mode, 1, reached);
  }

  private static Command mode(ProtectionMode mode) {
    return new Command.SetMode(Optional.of(mode), Optional.empty(), "ann");
  }

  private static Command confirmations(int number) {
    return new Command.SetMode(Optional.empty(), Optional.of(number), "ann");
  }
}
