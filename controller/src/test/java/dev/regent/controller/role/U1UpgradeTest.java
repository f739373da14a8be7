package dev.regent.controller.role;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.controller.role.choice.Reason;
import dev.regent.controller.role.choice.RoleDecision;
import dev.regent.controller.role.command.CommandRules;
import dev.regent.controller.role.command.CommandRules.Verdict;
import dev.regent.protocol.SystemId;
import dev.regent.protocol.Token;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.command.MajorUpgradeCommand;
import dev.regent.protocol.event.GrantReason;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.event.RevokeReason;
import dev.regent.protocol.event.UpgradeEvent;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.upgrade.Upgrade;
import dev.regent.protocol.upgrade.UpgradePlan;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("U1 to U5: the commands and the steps of a major upgrade")
class U1UpgradeTest extends LedgerSteps {
  private static final UpgradePlan PLAN = new UpgradePlan(15, 18, new SystemId("18"));
  private static final Command START = new MajorUpgradeCommand.StartUpgrade(PLAN, "ann");
  private static final Command ABORT = new MajorUpgradeCommand.AbortUpgrade("ann");
  private static final long END = 5000;

  @Test
  @DisplayName("U1: a downgrade, an absent standby and a second upgrade are refused")
  void aDowngradeAnAbsentStandbyAndASecondUpgradeAreRefused() {
    assertThat(
            refusal(
                new MajorUpgradeCommand.StartUpgrade(
                    new UpgradePlan(15, 13, PLAN.systemId()), "ann")))
        .contains("cannot downgrade");
    ViewBuilder both = reports;
    reports = ViewBuilder.in(Given.primary()).report(primary());
    assertThat(refusal(START)).contains("b does not report");
    reports = ViewBuilder.in(Given.primary()).report(primary()).report(standby().notStreaming());
    assertThat(refusal(START)).contains("b is not streaming");
    reports = both;
    give(START);
    assertThat(refusal(START)).contains("is under way");
    assertThat(refusal(new Command.Switchover(Optional.empty(), false, "ann")))
        .contains("needs a serving primary");
  }

  @Test
  @DisplayName("U2: pg_upgrade runs only when every standby has the last WAL")
  void pgUpgradeRunsOnlyWhenEveryStandbyHasTheLastWal() {
    give(START);
    stopWithStandbyAt(END - 1);
    assertThat(FailoverDecision.decide(view())).isEqualTo(new RoleDecision.Hold(Reason.UPGRADING));
    stopWithStandbyAt(END);
    assertThat(decided()).isInstanceOf(UpgradeEvent.Sealed.class);
  }

  @Test
  @DisplayName("U3, U4: the commit waits for every node, and a healthy switch is not aborted")
  void theUpgradeIsCommittedWhenEveryNodeIsReady() {
    give(START);
    stopWithStandbyAt(END);
    commit(decided());
    done(primary(), standby());
    commit(decided());
    reports =
        ViewBuilder.in(Given.primary())
            .report(primary().taskDone(upgrade().since()))
            .report(standby());
    assertThat(FailoverDecision.decide(view())).isEqualTo(new RoleDecision.Hold(Reason.UPGRADING));
    assertThat(CommandRules.decide(view(), ABORT)).isInstanceOf(Verdict.Do.class);
    done(primary(), standby());
    commit(decided());
    assertThat(entry.state().systemId()).contains(PLAN.systemId());
    assertThat(refusal(ABORT)).contains("point of no return");
  }

  @Test
  @DisplayName("U4: a failed switch can be undone, unless the new version may have been writable")
  void aFailedSwitchCanBeUndoneUnlessTheNewVersionMayHaveWritten() {
    give(START);
    stopWithStandbyAt(END);
    commit(decided());
    commit(new UpgradeEvent.Converted());
    commit(new UpgradeEvent.Committed());
    Entry committed = entry;
    reports = ViewBuilder.in(Given.primary()).report(primary().problem(entry.revision(), true));

    give(ABORT);
    assertThat(entry.state().systemId()).contains(upgrade().previous());
    assertThat(upgrade().hasReplaced(PLAN.systemId())).isTrue();

    entry = committed;
    commit(
        new LedgerEvent.PrimaryGranted(
            Given.primary().holder(),
            PLAN.systemId(),
            view().nextTimeline(),
            GrantReason.BEST_CANDIDATE,
            List.of(),
            0));
    commit(
        new LedgerEvent.PrimaryRevoked(
            new Token(entry.revision()), RevokeReason.SILENT, Optional.empty(), false));
    assertThat(refusal(ABORT)).contains("point of no return");
  }

  /** The primary has not stopped yet. */
  static Reason reasonWhileStopping() {
    U1UpgradeTest test = new U1UpgradeTest();
    test.give(START);
    return ((RoleDecision.Hold) FailoverDecision.decide(test.view())).reason();
  }

  private void stopWithStandbyAt(long lsn) {
    reports =
        ViewBuilder.in(Given.primary())
            .report(primary().stopped(Given.primary().token(), END))
            .report(standby().at(Given.at(Given.primary().timeline(), lsn)));
  }

  private void done(ReportBuilder primary, ReportBuilder standby) {
    reports =
        ViewBuilder.in(Given.primary())
            .report(primary.taskDone(upgrade().since()))
            .report(standby.taskDone(upgrade().since()));
  }

  private Upgrade upgrade() {
    return entry.state().upgrade().orElseThrow();
  }
}
