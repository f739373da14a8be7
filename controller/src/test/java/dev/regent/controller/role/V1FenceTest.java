package dev.regent.controller.role;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.controller.role.command.CommandRules;
import dev.regent.controller.role.command.FenceRules;
import dev.regent.controller.role.view.LeaderMemory;
import dev.regent.protocol.Revision;
import dev.regent.protocol.SyncSet;
import dev.regent.protocol.Term;
import dev.regent.protocol.Token;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.event.RevokeReason;
import dev.regent.protocol.state.Phase;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName(
    "V1: a machine is fenced only when it is not needed, and the confirmation is for one token")
class V1FenceTest {
  private static final Token TOKEN = new Token(new Revision(new Term(1), 3));
  private static final Phase.Revoked SILENT = revoked(RevokeReason.SILENT);

  private static Phase.Revoked revoked(RevokeReason reason) {
    return new Phase.Revoked(
        TOKEN,
        ReportBuilder.primary(Given.A).build().session(),
        reason,
        Optional.empty(),
        false,
        false);
  }

  private static ViewBuilder view() {
    return ViewBuilder.in(SILENT)
        .leader(Given.W)
        .contacts(Given.B)
        .sync(new SyncSet(List.of(Given.B), 1))
        .report(ReportBuilder.standby(Given.B));
  }

  @Test
  void neitherTheOnlyCopyNorAReachableNodeIsFenced() {
    assertThat(FenceRules.isWanted(view().build(), SILENT)).isTrue();
    assertThat(FenceRules.isWanted(view().sync(SyncSet.ALONE).build(), SILENT)).isFalse();
    assertThat(FenceRules.isWanted(view().contacts(Given.A).build(), SILENT)).isFalse();
    assertThat(FenceRules.isWanted(view().report(ReportBuilder.standby(Given.A)).build(), SILENT))
        .isFalse();
    assertThat(
            FenceRules.isWanted(view().leaderMemory(LeaderMemory.since(Given.NOW)).build(), SILENT))
        .isFalse();
    assertThat(FenceRules.isWanted(view().leader(Given.A).build(), SILENT)).isFalse();
    assertThat(FenceRules.isWanted(view().build(), revoked(RevokeReason.SWITCHOVER))).isFalse();
  }

  @Test
  void aLateConfirmationForAnEarlierTokenIsIgnored() {
    Token earlier = new Token(new Revision(new Term(1), 1));

    assertThat(CommandRules.decide(view().build(), new Command.RecordFence(TOKEN, "w")))
        .isEqualTo(new CommandRules.Verdict.Do(new LedgerEvent.PrimaryFenced(TOKEN, "w")));
    assertThat(CommandRules.decide(view().build(), new Command.RecordFence(earlier, "w")))
        .isInstanceOf(CommandRules.Verdict.Refuse.class);
  }
}
