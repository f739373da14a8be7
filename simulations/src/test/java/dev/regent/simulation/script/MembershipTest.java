package dev.regent.simulation.script;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.controller.role.command.PlannedChanges;
import dev.regent.controller.role.view.Membership;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.event.LedgerEvent;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** R8: Akka's verdicts, right or wrong, delay planned changes and nothing else. */
class MembershipTest {

  private static final Command SWITCHOVER = new Command.Switchover(Optional.empty(), false, "ann");
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final Cluster cluster = Nodes.usual(21);

  @Test
  void aSwitchoverStartsAsSoonAsTheDaemonIsReachableAgain() {
    tell(Nodes.B, Membership.State.UNREACHABLE);
    cluster.ask(SWITCHOVER).runFor(SECOND);
    assertThat(switchovers()).isZero();

    tell(Nodes.B, Membership.State.UP);
    cluster.runFor(Duration.ofMillis(200));
    assertThat(switchovers()).isOne();
  }

  @Test
  void aWrongVerdictOnlyDelaysASwitchover() {
    tell(Nodes.B, Membership.State.DOWNED);
    cluster.ask(SWITCHOVER).runFor(SECOND.multipliedBy(2));
    assertThat(switchovers()).isZero();

    cluster.expectPrimary(Nodes.B, PlannedChanges.LONGEST_HOLD).settle();
  }

  @Test
  void aFailoverDoesNotWaitAndEndsTheSwitchoverThatDid() {
    tell(Nodes.B, Membership.State.UNREACHABLE);
    cluster.ask(SWITCHOVER).killPostmaster(Nodes.A, false);

    cluster.expectPrimary(Nodes.B, SECOND.multipliedBy(2)).settle();
    assertThat(switchovers()).isZero();
  }

  @Test
  void aScheduledSwitchoverWaitsLonger() {
    Instant at = cluster.node(cluster.leader()).clock().wall().plus(SECOND);
    tell(Nodes.B, Membership.State.UNREACHABLE);
    cluster.ask(new Command.Schedule(SWITCHOVER, at)).runFor(Duration.ofSeconds(20));
    assertThat(switchovers()).isZero();

    tell(Nodes.B, Membership.State.DOWNED);
    cluster.expectPrimary(Nodes.B, Duration.ofSeconds(14));
  }

  private void tell(NodeId node, Membership.State state) {
    cluster.world().nodes().forEach(each -> each.hint(Map.of(node, state)));
  }

  private long switchovers() {
    return cluster.count(LedgerEvent.SwitchoverStarted.class);
  }
}
