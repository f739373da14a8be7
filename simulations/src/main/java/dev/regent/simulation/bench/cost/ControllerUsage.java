package dev.regent.simulation.bench.cost;

import dev.regent.protocol.MonotonicTime;
import dev.regent.simulation.harness.hosts.LabHosts;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.os.ProbeClock;
import dev.regent.simulation.harness.os.ProcessUse;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * The resources that the controllers' long-running processes use on the three hosts, without
 * PostgreSQL and helper programs.
 *
 * @param cpuPercent the CPU time, as a percentage of one core
 */
public record ControllerUsage(double cpuPercent, double anonymousMib, double residentMib) {
  public static ControllerUsage during(Duration window, LabHosts hosts) {
    List<Long> processes =
        Stream.concat(hosts.dataNodes().stream(), Stream.of(hosts.witness()))
            .flatMap(node -> hosts.processes(node).stream())
            .filter(process ->
                Component.of(process)
                    .filter(part -> part.isControl() && part != Component.HELPER)
                    .isPresent())
            .toList();
    long before = UsageSample.of(processes).controlCpuMillis();
    MonotonicTime start = ProbeClock.now();
    Await.pass(window);
    long used = UsageSample.of(processes).controlCpuMillis() - before;
    double percent = 100.0 * used / ProbeClock.now().since(start).toMillis();
    long anonymous = 0;
    long resident = 0;
    try {
      for (long process : processes) {
        anonymous += ProcessUse.anonymousKilobytes(process);
        resident += ProcessUse.of(process).residentKilobytes();
      }
    } catch (IOException gone) {
      throw new DrillFailed("a process of the idle system has exited: " + gone.getMessage(), gone);
    }
    return new ControllerUsage(percent, anonymous / 1024.0, resident / 1024.0);
  }
}
