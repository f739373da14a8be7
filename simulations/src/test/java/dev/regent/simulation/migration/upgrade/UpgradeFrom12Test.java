package dev.regent.simulation.migration.upgrade;

import java.util.List;

/** PostgreSQL 12, which Regent runs only until it has been upgraded. */
class UpgradeFrom12Test extends MajorUpgradeSteps {
  UpgradeFrom12Test() {
    super(12, 17, 100, List.of(A, B));
  }
}
