package dev.regent.controller.role;

import static dev.regent.controller.role.Outcome.assertRevoked;
import static dev.regent.controller.role.Outcome.hold;
import static dev.regent.controller.role.Outcome.proposed;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.controller.role.choice.Reason;
import dev.regent.controller.role.command.CommandRules;
import dev.regent.controller.role.view.LeaderMemory;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.event.RevokeReason;
import dev.regent.protocol.message.CommandResult;
import dev.regent.protocol.report.PostgresStatus;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("A standby's replay backlog delays its promotion")
class ReplayTest {
  private static final long GB = 1L << 30;
  private static final long MB = 1L << 20;
  private static final long END = 100 * GB;

  @Test
  @DisplayName("S2: of two standbys with the same WAL, the one that has replayed it wins")
  void theShorterBacklogWins() {
    assertThat(granted(at(Given.B, END).replaying(GB, MB), at(Given.C, END))).isEqualTo(Given.C);
    assertThat(granted(at(Given.B, END), at(Given.C, END).replaying(GB, MB))).isEqualTo(Given.B);
  }

  @Test
  @DisplayName("S2: a short replay backlog does not outweigh priority")
  void aShortBacklogDoesNotCount() {
    assertThat(granted(at(Given.B, END).replaying(GB, MB), at(Given.C, END).replaying(GB - MB, MB)))
        .isEqualTo(Given.B);
  }

  @Test
  @DisplayName("S2: more WAL wins, however much of it is left to replay")
  void moreWalWinsWhateverItsBacklog() {
    assertThat(granted(at(Given.B, END + 8).replaying(GB, MB), at(Given.C, END)))
        .isEqualTo(Given.B);
  }

  private static NodeId granted(ReportBuilder b, ReportBuilder c) {
    ViewBuilder view =
        ViewBuilder.in(Given.revoked())
            .dataNodes(Given.A, Given.B, Given.C)
            .preferring(Given.B)
            .sync(Given.sync(1, Given.B, Given.C))
            .asked(Duration.ofMillis(1))
            .report(b.cut(Given.REVISION, ViewBuilder.ROUND))
            .report(c.cut(Given.REVISION, ViewBuilder.ROUND));
    return ((LedgerEvent.PrimaryGranted) proposed(view.decide())).holder().node();
  }

  @Test
  @DisplayName("R5: a restart in place is preferred to a standby with a long replay backlog")
  void theRestartComesBeforeALongReplay() {
    Duration deadline = restartDeadline();
    assertRevoked(
        died(at(Given.B, END).replaying(deadline.toSeconds() * MB, MB)).decide(),
        RevokeReason.POSTGRES_DOWN);
    assertThat(
            proposed(
                died(at(Given.B, END).replaying((deadline.toSeconds() + 1) * MB, MB)).decide()))
        .isEqualTo(new LedgerEvent.RestartPlanned(Given.TL3));
  }

  private static ViewBuilder died(ReportBuilder standby) {
    return ViewBuilder.in(Given.primary())
        .report(ReportBuilder.primary(Given.A).status(PostgresStatus.STOPPED))
        .report(standby);
  }

  private static Duration restartDeadline() {
    return ViewBuilder.in(Given.primary()).build().settings().timings().restartDeadline();
  }

  @Test
  @DisplayName("a former primary that returns with all its WAL replaces a replaying candidate")
  void aReturningPrimaryOvertakesALongReplay() {
    ReportBuilder replaying = at(Given.B, END).replaying(GB, MB);
    ReportBuilder back = at(Given.A, END).notStreaming();
    assertThat(promoting(replaying).decide()).isEqualTo(hold(Reason.PROMOTING));
    assertRevoked(promoting(replaying).report(back).decide(), RevokeReason.PROMOTION_FAILED);
    assertThat(promoting(at(Given.B, END).replaying(GB, GB)).report(back).decide())
        .as("soon done")
        .isEqualTo(hold(Reason.PROMOTING));
    assertThat(promoting(replaying).report(at(Given.A, END - 8)).decide())
        .as("it lacks WAL")
        .isEqualTo(hold(Reason.PROMOTING));
    assertThat(promoting(replaying).report(at(Given.A, END).replaying(GB, MB)).decide())
        .as("it had to replay as well")
        .isEqualTo(hold(Reason.PROMOTING));
  }

  private static ViewBuilder promoting(ReportBuilder holder) {
    return ViewBuilder.in(Given.granted()).report(holder);
  }

  @Test
  @DisplayName(
      "R3: a target with a long backlog is refused, with the reason, before the primary stops")
  void aLongBacklogRefusesASwitchover() {
    Duration bound =
        ViewBuilder.in(Given.primary()).build().settings().timings().switchoverStopTimeout();
    assertThat(switchover(at(Given.B, END).replaying(bound.toSeconds() * 20 * MB, 20 * MB)))
        .isInstanceOf(CommandRules.Verdict.Do.class);
    assertThat(message(switchover(at(Given.B, END).replaying(700 * MB, 20 * MB))))
        .contains("700 MB of WAL to replay, which takes about 35 s");
    assertThat(message(switchover(at(Given.B, END).replaying(17 * MB, 0))))
        .contains("17 MB of WAL to replay, at a pace that is not known yet");
    assertThat(switchover(at(Given.B, END).replaying(16 * MB, 0)))
        .isInstanceOf(CommandRules.Verdict.Do.class);
  }

  @Test
  @DisplayName("R3: a target whose replay is blocked is refused, however fast it was before")
  void aHeldUpReplayRefusesASwitchover() {
    assertThat(message(switchover(stuck(17 * MB, Duration.ofSeconds(5)))))
        .contains("17 MB of WAL to replay, and has replayed nothing for 5 s")
        .contains("pg_wal_replay_resume()");
    assertThat(switchover(stuck(17 * MB, Duration.ofMillis(4999))))
        .isInstanceOf(CommandRules.Verdict.Do.class);
    assertThat(switchover(stuck(16 * MB, Duration.ofSeconds(5))))
        .as("its promotion ends readers and pauses, and then this is soon done")
        .isInstanceOf(CommandRules.Verdict.Do.class);
  }

  private static ReportBuilder stuck(long left, Duration still) {
    return at(Given.B, END).replaying(left, GB).replayingNothingFor(still);
  }

  private static CommandRules.Verdict switchover(ReportBuilder target) {
    ViewBuilder view =
        ViewBuilder.in(Given.primary())
            .report(ReportBuilder.primary(Given.A).at(Given.at(Given.TL2, END)))
            .report(target);
    return CommandRules.decide(
        view.build(), new Command.Switchover(Optional.of(Given.B), false, "ann"));
  }

  private static String message(CommandRules.Verdict verdict) {
    CommandResult.Refused refusal = ((CommandRules.Verdict.Refuse) verdict).refusal();
    return refusal.message();
  }

  @Test
  @DisplayName("R3: a long checkpoint does not abort a switchover while the primary serves")
  void aLongCheckpointAbortsNoSwitchover() {
    Duration bound =
        ViewBuilder.in(Given.primary())
            .build()
            .settings()
            .timings()
            .switchoverStopTimeout()
            .multipliedBy(2);
    assertThat(switching(ReportBuilder.primary(Given.A)).decide())
        .isEqualTo(hold(Reason.SWITCHING_OVER));
    assertThat(switching(stopped(bound)).decide()).isEqualTo(hold(Reason.SWITCHING_OVER));
    assertThat(proposed(switching(stopped(bound.plusMillis(1))).decide()))
        .isInstanceOf(LedgerEvent.SwitchoverAborted.class);
  }

  private static ReportBuilder stopped(Duration since) {
    return ReportBuilder.primary(Given.A).status(PostgresStatus.STOPPED).notWritable(since);
  }

  private static ViewBuilder switching(ReportBuilder primary) {
    return ViewBuilder.in(Given.switching())
        .leaderMemory(LeaderMemory.since(ViewBuilder.ago(Duration.ofMinutes(4))))
        .report(primary)
        .report(ReportBuilder.standby(Given.B));
  }

  private static ReportBuilder at(NodeId node, long end) {
    return ReportBuilder.standby(node).at(Given.at(Given.TL2, end));
  }

  @ParameterizedTest
  @ValueSource(strings = {"pre-promote", "not-promoted"})
  @DisplayName("a refused promotion is retried only until the last promoted node returns")
  void theLastPromotedGoesOnWhereAGateRefuses(String code) {
    ReportBuilder refused = at(Given.B, END).failingWith(code);

    assertThat(promoting(refused).decide()).isEqualTo(hold(Reason.PROMOTING));
    assertThat(proposed(promoting(refused).report(at(Given.A, END)).decide()))
        .extracting("preferred")
        .isEqualTo(Optional.of(Given.A));
  }
}
