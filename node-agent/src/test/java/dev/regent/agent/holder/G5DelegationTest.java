package dev.regent.agent.holder;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.guard.core.Armed;
import dev.regent.agent.guard.core.RenewalStatus;
import dev.regent.agent.guard.core.renewal.RenewalPlan;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.permit.Permit;
import dev.regent.protocol.permit.PermitKey;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("G5: a daemon asks its guard before it fences")
class G5DelegationTest {
  private static final Permit PERMIT = new Permit(new PermitKey(1, 2, 3), new Endpoint("w", 7400));

  private final Node node = Node.serving();

  @Test
  void aPermitReachesTheGuardOnce() {
    assertThat(permit().of(AgentEffect.Renew.class))
        .singleElement()
        .extracting(renew -> renew.plan().keepers())
        .isEqualTo(
            List.of(new RenewalPlan.Keeper(Node.voter(Node.W), PERMIT, Node.LEASE.guardAfter())));
    assertThat(permit().of(AgentEffect.Renew.class)).isEmpty();
  }

  @Test
  void aThawedDaemonTakesTheGuardsDeadline() {
    permit().after(Duration.ofSeconds(20)).wake();
    assertThat(node.effects).containsExactly(new AgentEffect.AskRenewal(node.now));
    answer(node.now);
    assertThat(node.of(AgentEffect.Fence.class)).isEmpty();
    assertThat(node.report().lease()).contains(Node.T1);
  }

  @Test
  void itFencesWhenTheGuardHasNotRenewedEither() {
    MonotonicTime round = node.now;
    permit().after(Node.LEASE.fenceAfter()).wake();
    assertThat(answer(round).of(AgentEffect.Fence.class)).hasSize(1);
  }

  @Test
  void aRoundFromBeforeAJumpOfTheClockConfirmsNothing() {
    MonotonicTime round = permit().now;
    node.wallStep = Duration.ofMinutes(1);
    node.after(Duration.ofMillis(1)).wake().after(Node.LEASE.fenceBudget()).wake();
    Node confirmed = node.copy();
    confirmed.wallStep = node.wallStep;
    assertThat(answer(round).of(AgentEffect.Fence.class)).hasSize(1);
    assertThat(confirmed.give(renewing(node.now)).of(AgentEffect.Fence.class)).isEmpty();
  }

  private Node permit() {
    return node.hears(node.ack(Node.W).with(PERMIT));
  }

  private Node answer(MonotonicTime round) {
    return node.give(renewing(round));
  }

  private AgentInput renewing(MonotonicTime round) {
    Armed armed = new Armed(Node.T1, round.plus(Node.LEASE.guardAfter()));
    return new AgentInput.Renewing(
        node.now, Optional.of(new RenewalStatus(armed, round, true, List.of(), Optional.empty())));
  }
}
