package dev.regent.simulation.lab.trial;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.control.ClusterStatus;
import dev.regent.simulation.lab.trial.ChangeImpact.Effect;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MembershipChangeTest {
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");
  private static final NodeId C = new NodeId("c");
  private static final NodeId D = new NodeId("d");
  private static final NodeId W = new NodeId("w");

  private static final List<MembershipChange> ALL = MembershipChange.all(B, A, C, D);

  @Test
  void theClusterGrowsBeforeItsFirstMachinesGo() {
    assertThat(ALL)
        .extracting(change -> change.dataNodes().size())
        .startsWith(3, 4, 4, 3, 2)
        .allMatch(size -> size >= 2);
    assertThat(ALL.getLast().dataNodes()).containsExactly(C, D);
  }

  @Test
  void noPrimaryIsRemoved() {
    for (int at = 1; at < ALL.size(); at++) {
      assertThat(ALL.get(at).order())
          .doesNotContain("remove-node --node " + ALL.get(at - 1).primary());
    }
  }

  @Test
  void isDoneWhenPrimaryDataNodesAndVotersAreAsOrdered() {
    MembershipChange grown = ALL.get(1);
    assertThat(grown.isDone(status(B, List.of(A, B, C, D), List.of(W, A, B, C, D)), List.of(W)))
        .isTrue();
    assertThat(grown.isDone(status(B, List.of(A, B, C, D), List.of(W, A, B, C)), List.of(W)))
        .isFalse();
    assertThat(grown.isDone(status(B, List.of(A, B, C), List.of(W, A, B, C, D)), List.of(W)))
        .isFalse();
    assertThat(grown.isDone(status(A, List.of(A, B, C, D), List.of(W, A, B, C, D)), List.of(W)))
        .isFalse();
  }

  @Test
  void aClientsOutageMustFitTheEffectOfTheStep() {
    Duration handover = Duration.ofMillis(3400);
    assertThat(seen(Effect.NONE, 500, 0).trouble(handover)).isEmpty();
    assertThat(seen(Effect.NONE, 0, 501).trouble(handover))
        .hasValueSatisfying(trouble -> assertThat(trouble).contains("501ms", "500ms"));
    assertThat(seen(Effect.HANDS_OVER, 900, 0).trouble(handover)).isEmpty();
    assertThat(seen(Effect.HANDS_OVER, 3401, 0).trouble(handover)).isPresent();
  }

  @Test
  void aLineHasWhatEachClientNoticed() {
    assertThat(seen(Effect.HANDS_OVER, 900, 1200).line())
        .isEqualTo("| `add-node --vote --node c` | 7.0s | 900ms | 1.2s | 20ms |\n");
  }

  private static ChangeImpact seen(Effect effect, long byVip, long byHosts) {
    return new ChangeImpact(
        ALL.getFirst().order(),
        effect,
        Duration.ofSeconds(7),
        Duration.ofMillis(byVip),
        Duration.ofMillis(byHosts),
        Duration.ofMillis(20));
  }

  private static ClusterStatus status(NodeId primary, List<NodeId> dataNodes, List<NodeId> voters) {
    return new ClusterStatus(
        Optional.of(primary),
        Optional.of(W),
        dataNodes,
        voters,
        "primary",
        true,
        List.of(),
        List.of());
  }
}
