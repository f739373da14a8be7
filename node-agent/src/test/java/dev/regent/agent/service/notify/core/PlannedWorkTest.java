package dev.regent.agent.service.notify.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.service.notify.core.Announcer.Finding;
import dev.regent.agent.service.notify.core.PlannedWork.Trouble;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Session;
import dev.regent.protocol.Term;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.Token;
import dev.regent.protocol.event.RevokeReason;
import dev.regent.protocol.notify.Announced;
import dev.regent.protocol.notify.Problem;
import dev.regent.protocol.state.Phase;
import dev.regent.protocol.text.MessageText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** What the receivers hear during and after planned work. Node a is the primary. */
class PlannedWorkTest {
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");
  private static final NodeId W = new NodeId("w");
  private static final Token TOKEN = new Token(new Revision(new Term(1), 1));
  private static final Session HOLDER = new Session(A, 1, 1);
  private static final Trouble B_IS_LOST = new Trouble(Set.of(B), Set.of(B));

  private final List<String> sent = new ArrayList<>();
  private MonotonicTime now = MonotonicTime.ZERO;
  private Announcer announcer =
      Announcer.from("shop", Announced.nothing(7, new TimelineId(2)), now);
  private PlannedWork work = PlannedWork.NONE;
  private Phase phase = new Phase.Primary(TOKEN, HOLDER, new TimelineId(2));
  private Set<NodeId> workedOn = Set.of();

  @Test
  void plannedRestartsSendNothingAndDoNotMuteALaterLoss() {
    for (int restart = 0; restart < 3; restart++) {
      lasting(20, new Problem("pending-restart", Optional.of(B), false));
      workedOn = Set.of(B);
      notRedundant(10, unfit(B));
      workedOn = Set.of();
      notRedundant(10, unfit(B));
      healthy(5);
    }
    assertThat(sent).isEmpty();

    notRedundant(4, B_IS_LOST);

    assertThat(sent).containsExactly("began not-redundant");
  }

  @Test
  void aNodeThatStaysUnfitAfterItsRestartIsAFault() {
    workedOn = Set.of(B);
    notRedundant(1, unfit(B));
    workedOn = Set.of();

    notRedundant(65, unfit(B));

    assertThat(sent).containsExactly("began not-redundant");
  }

  @Test
  void aFaultDuringLongWorkGetsItsOwnMessageAndNeitherEndsEarly() {
    workedOn = Set.of(B);
    notRedundant(301, unfit(B));
    notRedundant(4, unfit(B, W));
    notRedundant(60, unfit(B));
    assertThat(sent).containsExactly("began not-redundant on b", "began not-redundant");

    healthy(4);

    assertThat(sent).endsWith("ended not-redundant", "ended not-redundant on b");
  }

  @Test
  void oneRestartOfEachDaemonIsNotFlapping() {
    for (NodeId node : List.of(A, W, B)) {
      notRedundant(5, unfit(node));
      healthy(5);
    }

    assertThat(sent).hasSize(6).noneMatch(one -> one.startsWith("flapping"));
  }

  @Test
  void shutdownsAreAnnouncedButNeverFlap() {
    for (int reboot = 0; reboot < 3; reboot++) {
      lasting(5, new Problem("stopping", Optional.of(B), false));
      healthy(5);
    }

    assertThat(sent).hasSize(6).noneMatch(one -> one.startsWith("flapping"));
  }

  @Test
  void aSwitchoverMayHaveNoPrimaryForLongerThanAFailover() {
    Problem outage = new Problem("no-primary", Optional.empty(), true);
    phase = revoked(RevokeReason.SWITCHOVER);
    lasting(10, outage);
    assertThat(sent).isEmpty();

    phase = revoked(RevokeReason.PROMOTION_FAILED);
    lasting(1, outage);

    assertThat(sent).containsExactly("began no-primary");
  }

  @Test
  void aForgottenRestartIsAnnouncedAfterAnHour() {
    lasting(3601, new Problem("pending-restart", Optional.of(B), false));

    assertThat(sent).containsExactly("began pending-restart on b");
  }

  private static Phase revoked(RevokeReason reason) {
    return new Phase.Revoked(TOKEN, HOLDER, reason, Optional.empty(), false, false);
  }

  private static Trouble unfit(NodeId... nodes) {
    return new Trouble(Set.of(nodes), Set.of());
  }

  private void healthy(int seconds) {
    pass(seconds, List::of);
  }

  private void notRedundant(int seconds, Trouble trouble) {
    pass(seconds, () -> List.of(work.explain(trouble, "text")));
  }

  private void lasting(int seconds, Problem problem) {
    pass(seconds, () -> List.of(work.explain(problem, "text", phase)));
  }

  private void pass(int seconds, Supplier<List<Finding>> findings) {
    for (int second = 0; second < seconds; second++) {
      now = now.plus(Duration.ofSeconds(1));
      work = work.after(phase, workedOn, Set.of(A, B), now);
      Announcer.Step step = announcer.see(findings.get(), now);
      announcer = step.next();
      step.messages()
          .forEach(one -> sent.add(MessageText.name(one.kind()) + " " + one.problem().title()));
    }
  }
}
