package dev.regent.controller.role;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.controller.role.command.AnchorRestart;
import dev.regent.controller.role.view.LeaderMemory;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.report.WarningCode;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A standby is restarted for its logical slot only if no client has to wait for it. */
class AnchorRestartTest {
  @Test
  void aStandbyThatAsksIsRestarted() {
    assertThat(restarted(asking())).containsExactly(Given.B);
    assertThat(restarted(view(ReportBuilder.primary(Given.A), ReportBuilder.standby(Given.B))))
        .isEmpty();
  }

  @Test
  void inProtectionModeAnotherStandbyMustBeConfirming() {
    ViewBuilder view = asking().mode(ProtectionMode.PROTECTION);
    assertThat(restarted(view)).isEmpty();
    view.dataNodes(Given.A, Given.B, Given.C).sync(Given.sync(1, Given.B, Given.C));
    assertThat(restarted(view.missing(Given.C, Duration.ofSeconds(1)))).isEmpty();
    assertThat(restarted(view.confirming(Given.C))).containsExactly(Given.B);
  }

  @Test
  void theRestartWaitsForAHealthyPrimaryAndAnUnchangedLedger() {
    ReportBuilder stopped = ReportBuilder.primary(Given.A).status(PostgresStatus.STOPPED);
    assertThat(restarted(view(stopped, request()))).isEmpty();
    LeaderMemory recent = LeaderMemory.since(ViewBuilder.ago(Duration.ofSeconds(9)));
    assertThat(restarted(asking().leaderMemory(recent))).isEmpty();
  }

  private static ReportBuilder request() {
    return ReportBuilder.standby(Given.B).warning(WarningCode.ANCHOR_RESTART);
  }

  private static ViewBuilder asking() {
    return view(ReportBuilder.primary(Given.A), request());
  }

  private static ViewBuilder view(ReportBuilder primary, ReportBuilder standby) {
    return ViewBuilder.in(Given.primary())
        .mode(ProtectionMode.AVAILABILITY)
        .sync(Given.sync(1, Given.B))
        .leaderMemory(LeaderMemory.since(ViewBuilder.ago(AnchorRestart.CALM)))
        .report(primary)
        .report(standby)
        .confirming(Given.B);
  }

  private static List<NodeId> restarted(ViewBuilder view) {
    return AnchorRestart.due(view.build()).stream()
        .flatMap(command -> ((Command.RunTask) command).node().stream())
        .toList();
  }
}
