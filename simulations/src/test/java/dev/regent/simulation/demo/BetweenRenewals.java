package dev.regent.simulation.demo;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.drill.Fault;
import dev.regent.simulation.harness.cluster.ClusterPlan;
import dev.regent.simulation.harness.cluster.HttpNodes;
import dev.regent.simulation.harness.control.Scene;
import dev.regent.simulation.harness.os.Await;
import java.sql.SQLException;
import java.time.Duration;

/**
 * Injects a fault midway between two renewals of the lease. At a random moment, the wait for the
 * lease varies by the whole interval of 750 ms, which hides a difference of 100 ms.
 */
record BetweenRenewals(Fault fault, ClusterPlan plan) implements Fault {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final long MIDWAY_MILLIS = 375;
  private static final long TOLERANCE_MILLIS = 20;

  @Override
  public String name() {
    return fault.name();
  }

  @Override
  public Effect effect() {
    return fault.effect();
  }

  @Override
  public Ready prepare(Scene scene) throws SQLException {
    Ready ready = fault.prepare(scene);
    NodeId witness = scene.witness();
    HttpNodes http = new HttpNodes(plan);
    return new Ready() {
      @Override
      public void inject() throws SQLException {
        Await.until(LIMIT, "the lease is between two renewals", () -> isMidway(http, witness));
        ready.inject();
      }

      @Override
      public void heal() throws SQLException {
        ready.heal();
      }
    };
  }

  private boolean isMidway(HttpNodes http, NodeId witness) {
    return http.statusJson(plan.api(plan.node(witness))).stream()
        .flatMap(status -> status.path("voters").valueStream())
        .filter(voter -> voter.path("node").asString().equals(witness.name()))
        .map(voter -> voter.at("/slot/silentMs").asLong(0) + voter.at("/slot/ageMs").asLong(0))
        .anyMatch(age -> Math.abs(age - MIDWAY_MILLIS) <= TOLERANCE_MILLIS);
  }
}
