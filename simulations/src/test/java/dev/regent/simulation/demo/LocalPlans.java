package dev.regent.simulation.demo;

import dev.regent.simulation.harness.cluster.ClusterPlan;
import java.io.IOException;
import java.nio.file.Path;

/** What this package's tests of real clusters share with those of other packages. */
public final class LocalPlans {
  private LocalPlans() {}

  /** The data nodes a and b, and the witness w, in availability mode. */
  public static ClusterPlan threeNodes(Path directory) throws IOException {
    return DemoClusterTest.availabilityPlan(directory);
  }

  /** Saves pictures of a page if the property {@code regent.pictures} names a directory. */
  public static void takePictures(Browser browser, String name) throws Exception {
    DemoClusterTest.takePictures(browser, name);
  }

  /** The same plan with one more data node. */
  public static ClusterPlan withNewNode(ClusterPlan plan) {
    return UpgradeTest.withNewNode(plan);
  }
}
