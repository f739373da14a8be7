package dev.regent.simulation.lab.trial;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.faults.HostOperation;
import dev.regent.simulation.harness.faults.LabStep;
import dev.regent.simulation.harness.hosts.ClusterShape;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class NemesisTest {
  @Test
  void theSameSeedChoosesTheSameFaults() {
    assertThat(episodes(5)).isEqualTo(episodes(5)).isNotEqualTo(episodes(6));
  }

  @Test
  void everyKindOfFaultOccursAndPostgresFaultsHitOnlyDataNodes() {
    List<LabStep> actions =
        episodes(1).stream()
            .flatMap(each -> each.acts().stream())
            .map(Nemesis.Act::action)
            .toList();
    assertThat(actions)
        .extracting(Object::getClass)
        .contains(LabStep.Cut.class, LabStep.Lose.class, LabStep.Hurt.class, LabStep.Ask.class);
    assertThat(actions)
        .doesNotContain(
            new LabStep.Hurt(new NodeId("w"), HostOperation.KILL_POSTMASTER),
            new LabStep.Hurt(new NodeId("w"), HostOperation.KILL_GUARD));
  }

  private static List<Nemesis.Episode> episodes(long seed) {
    Nemesis nemesis = new Nemesis(seed, ClusterShape.usual());
    return Stream.generate(nemesis::next).limit(300).toList();
  }
}
