package dev.regent.simulation.lab.fault;

import dev.regent.simulation.drill.DrillResult;
import dev.regent.simulation.drill.DrillTable;
import dev.regent.simulation.drill.Drills;
import dev.regent.simulation.drill.Fault;
import dev.regent.simulation.drill.fault.Faults;
import dev.regent.simulation.harness.faults.HostCommands;
import dev.regent.simulation.harness.hosts.ClusterShape;
import dev.regent.simulation.harness.hosts.Lab;
import dev.regent.simulation.harness.hosts.LabSetup;
import dev.regent.simulation.harness.os.Screen;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/**
 * Runs drills in a lab, which is a real cluster in network namespaces. A drill injects one fault
 * and judges the outcome by what clients saw. The faults are the {@link HostFaults}, which need
 * separate hosts, and those of {@code regent demo --drill}.
 */
public final class FaultRuns {
  private FaultRuns() {}

  /** Returns whether a fault with this name exists. */
  public static boolean has(String name) {
    return HostFaults.names().contains(name) || Faults.names().contains(name);
  }

  /**
   * Runs the faults and prints a line for each. Those that fill a disk run in a separate lab.
   *
   * @return the number that did not pass, including those that could not be run
   */
  public static int run(LabSetup site, ClusterShape shape, List<String> names, Screen screen)
      throws IOException {
    List<String> onSmall = names.stream().filter(HostFaults::fillsDisks).toList();
    List<String> usual = names.stream().filter(name -> !HostFaults.fillsDisks(name)).toList();
    return inOneLab(site, shape, usual, screen)
        + inOneLab(site, shape.with(ClusterShape.Disk.SMALL), onSmall, screen);
  }

  private static int inOneLab(LabSetup site, ClusterShape shape, List<String> names, Screen screen)
      throws IOException {
    return names.isEmpty() ? 0 : Lab.with(site, shape, lab -> runOn(lab, names, screen));
  }

  private static int runOn(Lab lab, List<String> names, Screen screen) {
    HostCommands commands = new HostCommands(lab.cluster(), lab.network(), screen::say);
    List<Fault> faults = names.stream().flatMap(name -> named(name, commands)).toList();
    screen.print(DrillTable.header());
    Drills drills =
        new Drills(
            lab.cluster(), Drills.Audience.of(result -> screen.print(DrillTable.line(result))));
    List<DrillResult> results = drills.run(faults, 1);
    int passed = (int) results.stream().filter(DrillResult::isPassed).count();
    if (passed < faults.size()) {
      lab.keepFiles();
      screen.say("the files are kept; logs: %s/*/log/".formatted(lab.cluster().plan().root()));
    }
    return faults.size() - passed;
  }

  /**
   * Returns the fault with this name. If it is a fault of the demo that has several variants, all
   * of them are returned.
   */
  public static Stream<Fault> named(String name, HostCommands commands) {
    return HostFaults.names().contains(name)
        ? Stream.of(HostFaults.named(name, commands))
        : Faults.named(List.of(name)).stream();
  }
}
