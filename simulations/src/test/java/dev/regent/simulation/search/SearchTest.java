package dev.regent.simulation.search;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.simulation.search.model.Bounds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The real core, in every order of events up to the small bounds. */
@Tag("search")
class SearchTest {
  @ParameterizedTest
  @EnumSource(Layer.class)
  void noStateWithinTheSmallBoundsBreaksARule(Layer layer) {
    for (Bounds bounds : layer.small()) {
      SearchOutcome outcome = Search.run(bounds);

      assertThat(outcome.trace().map(SearchOutcome.Trace::text)).as("%s", bounds).isEmpty();
      assertThat(outcome.complete()).as("%s", bounds).isTrue();
    }
  }
}
