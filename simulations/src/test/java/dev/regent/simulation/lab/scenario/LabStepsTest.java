package dev.regent.simulation.lab.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.faults.HostOperation;
import dev.regent.simulation.harness.faults.LabStep;
import dev.regent.simulation.harness.hosts.ClusterShape;
import dev.regent.simulation.harness.hosts.Direction;
import dev.regent.simulation.harness.hosts.Host;
import dev.regent.simulation.harness.hosts.Traffic;
import dev.regent.simulation.scenario.BadScenario;
import dev.regent.simulation.scenario.Scenario;
import dev.regent.simulation.scenario.ScenarioReader;
import dev.regent.simulation.scenario.Scenarios;
import dev.regent.simulation.scenario.Step;
import dev.regent.simulation.scenario.StepVerb;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LabStepsTest {
  private static final LabSteps DEEDS =
      new LabSteps(
          new TreeMap<>(Map.of("primary", "b", "standby", "a", "witness", "w")),
          List.of("a", "b", "w"));

  @Test
  void rolesStandForNodes() throws BadScenario {
    assertThat(action("power off primary"))
        .isEqualTo(new LabStep.Hurt(new NodeId("b"), HostOperation.POWER_OFF));
    assertThat(action("cut primary -> a"))
        .isEqualTo(new LabStep.Cut(List.of(new Direction("b", "a")), Traffic.ALL));
  }

  @Test
  void isolatingCutsEveryWayOfTheNode() throws BadScenario {
    assertThat(action("isolate primary"))
        .isEqualTo(
            new LabStep.Cut(
                Stream.concat(Direction.both("b", "a").stream(), Direction.both("b", "w").stream())
                    .toList(),
                Traffic.ALL));
  }

  @Test
  void kindsOfTrafficAndLossesAreTold() throws BadScenario {
    assertThat(action("cut heartbeats a <-> w"))
        .isEqualTo(new LabStep.Cut(Direction.both("a", "w"), Traffic.CONTROL));
    assertThat(action("lose 40% a -> w"))
        .isEqualTo(new LabStep.Lose(List.of(new Direction("a", "w")), 40));
  }

  @Test
  void operatorsAskTheLeaderOrTheNodeThatTheyAreAt() throws BadScenario {
    assertThat(action("switchover to standby"))
        .isEqualTo(new LabStep.Ask(Optional.empty(), "switchover", Map.of("target", "a")));
    assertThat(action("ask witness switchover immediate to primary"))
        .isEqualTo(
            new LabStep.Ask(
                Optional.of(new NodeId("w")),
                "switchover",
                Map.of("target", "b", "immediate", true)));
  }

  @Test
  void spareHostsAreAddedAndTheClusterIsAnotherAfterwards() throws BadScenario, IOException {
    assertThat(action("add a with a vote"))
        .isEqualTo(
            new LabStep.Ask(Optional.empty(), "add-node", Map.of("node", "a", "vote", true)));
    assertThat(LabSteps.changesCluster(scenario("add a"))).isTrue();
    assertThat(LabSteps.changesCluster(scenario("kill daemon a"))).isFalse();
    Scenario replaced = Scenarios.find("members-machines-replaced", Path.of("")).getFirst();
    assertThat(LabSteps.obstacle(replaced)).isEmpty();
    assertThat(ClusterShape.of(replaced).topology("one").nodes())
        .extracting(Host::name)
        .containsExactly("a", "b", "c", "d", "w");
  }

  @Test
  void peopleAcceptLossesAndConfirmByName() throws BadScenario {
    assertThat(action("failover to standby accepting data loss"))
        .isEqualTo(
            new LabStep.Ask(
                Optional.empty(), "failover", Map.of("target", "a", "acceptDataLoss", true)));
    assertThat(action("confirm primary fenced"))
        .isEqualTo(new LabStep.Ask(Optional.empty(), "confirm-fenced", Map.of("node", "b")));
    assertThat(action("promote standby by hand"))
        .isEqualTo(new LabStep.Hurt(new NodeId("a"), HostOperation.PROMOTE));
    assertThat(action("lose gratuitous arp standby")).isEqualTo(new LabStep.Unheard("a"));
  }

  @Test
  void scenariosGetTheDisksThatTheyHurtAndPrioritiesAreKept() throws BadScenario, IOException {
    assertThat(ClusterShape.of(scenario("fill disk a")).disk()).isEqualTo(ClusterShape.Disk.SMALL);
    assertThat(ClusterShape.of(scenario("stall disk a")).disk())
        .isEqualTo(ClusterShape.Disk.STALLABLE);
    assertThat(ClusterShape.of(scenario("kill daemon a"))).isEqualTo(ClusterShape.usual());
    Scenario preferred = Scenarios.find("peers-42-one-priority-raised", Path.of("")).getFirst();
    assertThat(ClusterShape.of(preferred).terms().priorities())
        .isEqualTo(preferred.settings().priorities())
        .isNotEmpty();
  }

  @Test
  void whatCannotBeDoneIsSaid() throws BadScenario {
    assertThat(LabSteps.obstacle(scenario("delay 1s a <-> b")))
        .hasValueSatisfying(why -> assertThat(why).contains("netem"));
    assertThat(LabSteps.obstacle(scenario("set clock a ahead 1min")))
        .hasValueSatisfying(why -> assertThat(why).contains("clock"));
    assertThat(LabSteps.obstacle(scenario("stall data disk a")))
        .hasValueSatisfying(why -> assertThat(why).contains("one disk"));
    assertThat(LabSteps.obstacle(scenario("replace machine a")))
        .hasValueSatisfying(why -> assertThat(why).contains("machine-id"));
    assertThat(LabSteps.obstacle(scenario("kill daemon a"))).isEmpty();
  }

  /** Otherwise only a real run would reveal a step that reads more arguments than its form has. */
  @Test
  void everyStepOfEveryScenarioIsUnderstood() throws BadScenario {
    long possible = 0;
    for (Scenario scenario : Scenarios.all()) {
      possible += LabSteps.obstacle(scenario).isEmpty() ? 1 : 0;
    }
    assertThat(possible).isGreaterThan(100).isLessThan(Scenarios.all().size());
  }

  @Test
  void everyVerbHasAnAction() {
    for (StepVerb verb : StepVerb.values()) {
      List<String> places =
          Stream.of(verb.form().split(" "))
              .filter(word -> word.matches("[A-Z]+"))
              .map(word -> word.equals("PERCENT") ? "10%" : "a")
              .toList();
      assertThat(DEEDS.of(new Step(java.time.Duration.ZERO, verb, places))).isNotNull();
    }
  }

  private static LabStep action(String step) throws BadScenario {
    return DEEDS.of(scenario(step).steps().getFirst());
  }

  private static Scenario scenario(String step) throws BadScenario {
    return ScenarioReader.read(
        "test.conf", "title = t, source = s, steps = [\n\"0s %s\"\n], expect = []".formatted(step));
  }
}
