package dev.regent.controller.role;

import static dev.regent.controller.role.Outcome.granted;
import static dev.regent.controller.role.Outcome.proposed;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.controller.role.choice.Reason;
import dev.regent.controller.role.view.LeaderMemory;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.command.DrainCommand;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.event.RevokeReason;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.report.WarningCode;
import dev.regent.protocol.state.Phase;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@DisplayName("A5: a server that could misread the data is the last resort")
class A5MisreadingTest extends LedgerSteps {
  private static final Command SWITCHOVER = new Command.Switchover(Optional.empty(), false, "ann");
  private static final Duration LATE = Duration.ofSeconds(2);

  @ParameterizedTest
  @EnumSource(names = {"OLDER_RELEASE", "COLLATION_VERSION"})
  void aPlannedChangeIsRefusedUnlessItIsForced(WarningCode code) {
    reports.report(standby().warning(code).sequence(2));

    assertThat(refusal(SWITCHOVER))
        .contains("cannot switch over to b", "could misread", "regent failover --target b");
    assertThat(refusal(new Command.Switchover(Optional.of(Given.B), true, "ann")))
        .contains("could misread");
    assertThat(refusal(new DrainCommand.Drain(Optional.of(Given.A), Optional.empty(), "ann")))
        .contains("could misread");
    give(new Command.Failover(Optional.of(Given.B), false, "ann"));
  }

  @ParameterizedTest
  @EnumSource(names = {"OLDER_RELEASE", "COLLATION_VERSION", "CANNOT_SERVE"})
  void anotherStandbyIsPreferredWhateverThePriorities(WarningCode code) {
    for (ReportBuilder primary : new ReportBuilder[] {primary(), stopping(primary())}) {
      ViewBuilder serving =
          three(Given.primary())
              .report(primary)
              .report(standby().warning(code))
              .report(ReportBuilder.standby(Given.C).at(Given.at(Given.TL2, 499)));
      assertThat(target(serving)).isEqualTo(Given.C);
    }
    ViewBuilder revoked =
        three(Given.revoked())
            .asked(LATE)
            .report(ReportBuilder.answer(Given.B).warning(code))
            .report(ReportBuilder.answer(Given.C));
    assertThat(granted(revoked.decide()).holder()).isEqualTo(Given.ON_C);
  }

  @Test
  void aServerWithoutTheCommitLibraryIsChosenLast() {
    ViewBuilder revoked =
        three(Given.revoked())
            .asked(LATE)
            .report(ReportBuilder.answer(Given.B).warning(WarningCode.COMMIT_LIBRARY))
            .report(ReportBuilder.answer(Given.C));

    assertThat(granted(revoked.decide()).holder()).isEqualTo(Given.ON_C);
  }

  @Test
  void aPrimaryThatShutsDownSwitchesOverToItsOnlyStandby() {
    assertThat(
            target(
                ViewBuilder.in(Given.primary())
                    .report(stopping(primary()))
                    .report(older(standby()))))
        .isEqualTo(Given.B);
  }

  @Test
  void theOnlyStandbyWithEveryCommitIsPromoted() {
    ViewBuilder view =
        three(Given.revoked())
            .asked(LATE)
            .report(older(ReportBuilder.answer(Given.B)).at(Given.at(Given.TL2, 501)))
            .report(ReportBuilder.answer(Given.C));
    assertThat(granted(view.decide()).holder()).isEqualTo(Given.ON_B);
  }

  @ParameterizedTest
  @EnumSource(names = {"STOPPED", "UNRESPONSIVE"})
  void aFailedPrimaryRestartsInPlaceUnlessThatIsNoBetter(PostgresStatus status) {
    assertThat(besideOlder(primary().status(status)))
        .isInstanceOf(LedgerEvent.RestartPlanned.class);
    assertThat(besideOlder(older(primary().status(status))))
        .isInstanceOf(LedgerEvent.PrimaryRevoked.class);
    assertThat(besideOlder(stopping(primary().status(status))))
        .isInstanceOf(LedgerEvent.PrimaryRevoked.class);
  }

  @Test
  void aPrimaryWithAStalledDiskIsReplaced() {
    assertThat(besideOlder(primary().status(PostgresStatus.STALLED)))
        .isInstanceOf(LedgerEvent.PrimaryRevoked.class);
  }

  @Test
  void theGrantWaitsForARevokedPrimaryThatStartsAgainButNotForEver() {
    ViewBuilder view = revoked(RevokeReason.SESSION_ENDED);
    assertThat(granted(view.decide()).holder()).as("a is silent").isEqualTo(Given.ON_B);

    view.report(ReportBuilder.standby(Given.A).status(PostgresStatus.STARTING));
    view.leaderMemory(LeaderMemory.since(ViewBuilder.ago(LATE))).asked(LATE);
    assertThat(view.decide()).isEqualTo(Outcome.hold(Reason.WAITING_FOR_CANDIDATES));

    Duration deadline = view.build().settings().timings().restartDeadline();
    view.leaderMemory(LeaderMemory.since(ViewBuilder.ago(deadline))).asked(LATE);
    assertThat(granted(view.decide()).holder()).isEqualTo(Given.ON_B);
  }

  @Test
  void aRevokedPrimaryGetsItsRoleBackUnlessTheChangeWasOrdered() {
    ViewBuilder crashed = revoked(RevokeReason.POSTGRES_DOWN).report(ReportBuilder.answer(Given.A));
    assertThat(granted(crashed.decide()).holder()).isEqualTo(Given.ON_A);

    ViewBuilder forced = revoked(RevokeReason.OPERATOR).report(ReportBuilder.answer(Given.A));
    assertThat(granted(forced.decide()).holder()).isEqualTo(Given.ON_B);
  }

  private static ViewBuilder revoked(RevokeReason reason) {
    return ViewBuilder.in(Given.revoked(reason))
        .asked(LATE)
        .report(older(ReportBuilder.answer(Given.B)));
  }

  private static LedgerEvent besideOlder(ReportBuilder primary) {
    return proposed(
        ViewBuilder.in(Given.primary()).report(primary).report(older(standby())).decide());
  }

  private static NodeId target(ViewBuilder view) {
    return ((LedgerEvent.SwitchoverStarted) Outcome.accepted(view.build(), SWITCHOVER)).target();
  }

  private static ViewBuilder three(Phase phase) {
    return ViewBuilder.in(phase)
        .dataNodes(Given.A, Given.B, Given.C)
        .sync(Given.sync(1, Given.B, Given.C))
        .preferring(Given.B);
  }

  private static ReportBuilder older(ReportBuilder report) {
    return report.warning(WarningCode.OLDER_RELEASE);
  }

  private static ReportBuilder stopping(ReportBuilder report) {
    return report.warning(WarningCode.STOPPING);
  }
}
