package dev.regent.simulation.life;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.simulation.untidy.Work;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StepTest {
  private final List<LifePlan> plans =
      Stream.of(LifeTest.SEEDS.split(",", -1))
          .map(Long::valueOf)
          .map(seed ->
              LifePlan.of(LifePlan.untidinessOf(seed), 2, Step.chosenBy(seed, LifeTest.STEPS)))
          .toList();
  private final List<Step> steps = plans.stream().flatMap(plan -> plan.steps().stream()).toList();

  @Test
  void theSeedsCoverEveryKindOfUntidyWorkAndBothArchives() {
    assertThat(plans).map(LifePlan::work).contains(Set.of(), Set.of(Work.values()));
    assertThat(plans).map(plan -> plan.untidiness().hasOwnArchive()).contains(true, false);
  }

  @Test
  void theSeedsCoverEveryActionAndSomeOverlaps() {
    assertThat(steps).map(Step::action).containsAll(Action.ALL);
    assertThat(steps).filteredOn(step -> step.fault().isPresent()).hasSizeGreaterThan(5);
  }

  @Test
  void thePrintedStepsCanBeReplayed() {
    assertThat(Step.parse(Step.text(steps))).isEqualTo(steps);
  }
}
