package dev.regent.simulation.migration.upgrade;

import java.util.List;

/** Two data nodes, and a table of more than one segment. */
class UpgradeFrom13Test extends MajorUpgradeSteps {
  UpgradeFrom13Test() {
    super(13, 17, 1100, List.of(A, B));
  }
}
