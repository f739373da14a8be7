package dev.regent.agent.engine.postgres.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.postgres.health.HostRequirements.Finding;
import dev.regent.agent.engine.postgres.health.HostRequirements.Kind;
import java.util.List;
import org.junit.jupiter.api.Test;

class CollationComparisonTest {
  @Test
  void aVersionThatBothServersShareIsNoDifference() {
    for (Kind kind : List.of(Kind.OTHER_VERSION, Kind.UNRECORDED_VERSION)) {
      assertThat(new CollationComparison(has(kind, "2.41"), has(kind, "2.41")).warning()).isEmpty();
    }
  }

  @Test
  void bothVersionsAreNamedIfTheDatabaseRecordsNone() {
    Kind kind = Kind.UNRECORDED_VERSION;
    assertThat(new CollationComparison(has(kind, "2.36"), has(kind, "2.41")).warning().get())
        .contains("it has 2.36", "The primary has collation version 2.41");
  }

  @Test
  void aPrimaryThatHasLeftTheRecordedVersionDiffersToo() {
    assertThat(new CollationComparison(List.of(), has(Kind.OTHER_VERSION, "2.41")).warning().get())
        .contains("the primary writes with others", "it has 2.41");
  }

  @Test
  void aDatabaseThatTheStandbyHasNotReplayedYetIsNoDifference() {
    assertThat(new CollationComparison(List.of(), has(Kind.UNRECORDED_VERSION, "2.41")).warning())
        .isEmpty();
  }

  private static List<Finding> has(Kind kind, String version) {
    return List.of(new Finding("shop", kind, "a version; it has " + version, version));
  }
}
