package dev.regent.simulation.migration.upgrade;

import java.util.List;

/** Three data nodes, and a version that keeps the statistics. */
class UpgradeFrom15Test extends MajorUpgradeSteps {
  UpgradeFrom15Test() {
    super(15, 18, 100, List.of(A, B, C));
  }
}
