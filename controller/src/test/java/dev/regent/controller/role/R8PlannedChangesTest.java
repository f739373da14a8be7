package dev.regent.controller.role;

import static dev.regent.controller.role.view.Membership.State.ABSENT;
import static dev.regent.controller.role.view.Membership.State.DOWNED;
import static dev.regent.controller.role.view.Membership.State.UNREACHABLE;
import static dev.regent.controller.role.view.Membership.State.UP;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.controller.role.choice.RoleDecision;
import dev.regent.controller.role.command.CommandRules;
import dev.regent.controller.role.command.PlannedChanges;
import dev.regent.controller.role.view.LeaderMemory;
import dev.regent.protocol.Member;
import dev.regent.protocol.NodeTask;
import dev.regent.protocol.Voter;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.event.RevokeReason;
import dev.regent.protocol.message.Message;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("R8: planned changes wait for a limited time while a daemon is unreachable")
class R8PlannedChangesTest {

  private static final Duration LIMIT = PlannedChanges.LONGEST_WAIT;
  private static final Voter NEW = Given.voter(Given.C);
  private static final CommandRules.Verdict SWITCHOVER =
      new CommandRules.Verdict.Do(new LedgerEvent.SwitchoverStarted(Given.B, false, "ann"));

  @Test
  void anUnreachableVoterIsAnObstacleForALimitedTime() {
    assertThat(obstacles(serving())).isEmpty();
    assertThat(obstacles(serving().membership(Given.B, UNREACHABLE, LIMIT.minusMillis(1))))
        .containsExactly("the daemon of b cannot be reached by at least one other node");
    assertThat(obstacles(serving().membership(Given.B, UNREACHABLE, LIMIT))).isEmpty();
    assertThat(obstacles(serving().membership(Given.C, UNREACHABLE, Duration.ZERO))).isEmpty();
  }

  @Test
  void theResolversVerdictEndsTheWaitForASilentNodeOnly() {
    ViewBuilder view = ViewBuilder.in(Given.primary()).membership(Given.B, UNREACHABLE, seconds(3));
    assertThat(obstacles(view)).hasSize(1);
    view.membership(Given.B, DOWNED, seconds(2)).membership(Given.B, ABSENT, seconds(1));
    assertThat(obstacles(view)).isEmpty();
    assertThat(obstacles(view.slot(Given.B, ViewBuilder.free())))
        .singleElement()
        .asString()
        .startsWith("the daemon of b is running, but was downed");
  }

  @Test
  void aNodeThatIsDownedRepeatedlyMustStayUpForAWhile() {
    assertThat(obstacles(rejoined(seconds(90), seconds(9)))).isEmpty();
    assertThat(obstacles(rejoined(seconds(30), seconds(9)))).hasSize(1);
    assertThat(obstacles(rejoined(seconds(30), seconds(10)))).isEmpty();
  }

  @Test
  void onlySwitchoversAndRestartsWait() {
    ViewBuilder view = serving().membership(Given.W, UNREACHABLE, Duration.ZERO);
    var failover =
        new LedgerEvent.PrimaryRevoked(Given.T1, RevokeReason.OPERATOR, Optional.empty(), false);
    assertThat(List.of(SWITCHOVER, task(NodeTask.Kind.RESTART)))
        .allMatch(verdict -> PlannedChanges.delays(view.build(), verdict));
    assertThat(
            List.of(
                task(NodeTask.Kind.COPY),
                new CommandRules.Verdict.Do(failover),
                new CommandRules.Verdict.Do(new LedgerEvent.VoterReplaced(NEW))))
        .noneMatch(verdict -> PlannedChanges.delays(view.build(), verdict));
    view.report(ReportBuilder.primary(Given.A).stopping());
    assertThat(PlannedChanges.delays(view.build(), SWITCHOVER)).isFalse();
  }

  @Test
  void aNewVoterWaitsUnlessItMayReplaceADeadMachine() {
    RoleDecision added = new RoleDecision.Propose(new LedgerEvent.VoterAdded(NEW));
    ViewBuilder view = joining();
    assertThat(MemberChangeDecision.decide(view.build())).contains(added);
    view.membership(Given.B, UNREACHABLE, Duration.ZERO);
    assertThat(MemberChangeDecision.decide(view.build())).isEmpty();
    view.leaderMemory(LeaderMemory.since(ViewBuilder.ago(LIMIT)));
    assertThat(MemberChangeDecision.decide(view.build())).contains(added);

    ViewBuilder dead =
        joining()
            .membership(Given.B, UNREACHABLE, Duration.ZERO)
            .slotAged(Given.B, ViewBuilder.free(), seconds(4));
    assertThat(MemberChangeDecision.decide(dead.build())).contains(added);
  }

  private static ViewBuilder joining() {
    var hello =
        new Message.Hello(
            NEW.incarnation(), 0, "hash", NEW.machine(), Optional.empty(), Optional.empty());
    return serving()
        .members(
            Stream.of(Given.A, Given.B, Given.C, Given.W).map(Given::member).toArray(Member[]::new))
        .hello(Given.C, hello)
        .slot(Given.C, ViewBuilder.free());
  }

  private static ViewBuilder rejoined(Duration firstDowned, Duration up) {
    return serving()
        .membership(Given.B, DOWNED, firstDowned)
        .membership(Given.B, UP, seconds(25))
        .membership(Given.B, DOWNED, seconds(15))
        .membership(Given.B, UP, up);
  }

  private static CommandRules.Verdict task(NodeTask.Kind kind) {
    return new CommandRules.Verdict.Do(
        new LedgerEvent.TaskOrdered(List.of(Given.B), kind, Optional.empty(), "ann"));
  }

  private static ViewBuilder serving() {
    return ViewBuilder.in(Given.primary()).slotsFree();
  }

  private static List<String> obstacles(ViewBuilder view) {
    return PlannedChanges.obstacles(view.build());
  }

  private static Duration seconds(int count) {
    return Duration.ofSeconds(count);
  }
}
