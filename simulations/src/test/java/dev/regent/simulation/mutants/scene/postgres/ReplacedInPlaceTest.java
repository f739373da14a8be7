package dev.regent.simulation.mutants.scene.postgres;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class ReplacedInPlaceTest {
  @Test
  @DisplayName("D1, S2: a standby that is being overwritten is not promoted, and recovers later")
  void aStandbyThatIsBeingOverwrittenIsNotPromoted() {
    new ReplacedInPlace().play();
  }
}
