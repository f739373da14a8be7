package dev.regent.simulation.drill.fault;

import dev.regent.simulation.drill.Fault;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** All faults, in the order of the drills. Those of {@link #steps} run only when named. */
public final class Faults {
  private Faults() {}

  public static List<Fault> all() {
    List<Fault> all =
        new ArrayList<>(
            List.of(
                Simple.postmasterKilled(),
                Simple.nodeKilled(),
                new DaemonFrozen(),
                Simple.daemonKilled(),
                Simple.daemonsKilled(),
                Simple.daemonStopped(),
                new StoppedByHand(),
                Simple.postgresHung(),
                new BusyBackend(),
                new SwitchoverFault("there"),
                new SwitchoverFault("back"),
                new SwitchoverDirty(),
                new SwitchoverFrozenStandby(),
                new ReplayHeld.ReplayConflict(),
                new ReplayHeld.ReplayPaused(),
                Simple.witnessKilled(),
                Simple.standbyKilled(),
                new StandbyThenPrimary(),
                new LeaderKilled(),
                new OldPrimaryByHand()));
    all.addAll(AllRestarted.inEachOrder());
    return List.copyOf(all);
  }

  /**
   * Returns the faults that kill a node at each step of a failover. There are many of them, so they
   * run only on request.
   */
  public static List<Fault> steps() {
    return KilledAtStep.all();
  }

  /** Returns the faults with these names, in the usual order. Unknown names are ignored. */
  public static List<Fault> named(List<String> wanted) {
    return known().filter(fault -> wanted.contains(fault.name())).toList();
  }

  /** Returns all names, without duplicates. */
  public static List<String> names() {
    return known().map(Fault::name).distinct().toList();
  }

  private static Stream<Fault> known() {
    return Stream.concat(all().stream(), steps().stream());
  }
}
