package dev.regent.simulation.drill.fault;

import dev.regent.simulation.drill.Fault;
import dev.regent.simulation.harness.control.Scene;
import dev.regent.simulation.harness.control.Signals;
import dev.regent.simulation.harness.control.Timings;
import java.time.Duration;
import java.util.Optional;

/**
 * The primary's daemon is frozen with SIGSTOP for 20 s. Its guard keeps renewing the lease
 * meanwhile (G4).
 */
record DaemonFrozen() implements Fault {
  private static final Duration FOR = Duration.ofSeconds(20);

  @Override
  public String name() {
    return "daemon-frozen";
  }

  @Override
  public Effect effect() {
    return Effect.STAYS;
  }

  @Override
  public Duration atLeast(Timings timings) {
    return FOR;
  }

  @Override
  public Ready prepare(Scene scene) {
    Optional<Long> daemon = scene.cluster().control(scene.primary().node()).daemon();
    return new Ready() {
      @Override
      public void inject() {
        daemon.ifPresent(Signals::freeze);
      }

      @Override
      public void heal() {
        daemon.ifPresent(Signals::thaw);
      }
    };
  }
}
