package dev.regent.simulation.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that the simulator finds every mutant, as {@code regent simulate mutants} does. */
@Tag("mutants")
class AllMutantsTest {
  @Test
  void allAreFound() {
    List<MutantVerdict> verdicts =
        new MutantRunner(MutantsTest.ROOT)
            .run(MutantList.all(), verdict -> System.out.println(verdict.line()));
    assertThat(verdicts).hasSameSizeAs(MutantList.all()).allMatch(MutantVerdict::isFound);
  }
}
