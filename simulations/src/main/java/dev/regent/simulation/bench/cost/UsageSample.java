package dev.regent.simulation.bench.cost;

import dev.regent.simulation.harness.os.ProcessUse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The processes on a host and their resource usage at one moment.
 *
 * @param parts the processes of each component that has any
 */
record UsageSample(SortedMap<Component, List<Member>> parts) {
  UsageSample {
    parts = new TreeMap<>(parts);
  }

  /** One process. */
  record Member(long process, ProcessUse use) {}

  /** Samples these processes, and omits those that have exited. */
  static UsageSample of(List<Long> processes) {
    SortedMap<Component, List<Member>> parts = new TreeMap<>();
    for (long process : processes) {
      Component.of(process).ifPresent(part -> add(parts, part, process));
    }
    return new UsageSample(parts);
  }

  private static void add(SortedMap<Component, List<Member>> parts, Component part, long process) {
    try {
      ProcessUse use = ProcessUse.of(process);
      parts.computeIfAbsent(part, _ -> new ArrayList<>()).add(new Member(process, use));
    } catch (IOException gone) {
      // The process has exited, and its CPU time now counts for its parent.
    }
  }

  private List<Member> members(Component part) {
    return parts.getOrDefault(part, List.of());
  }

  List<Long> processes(Component part) {
    return members(part).stream().map(Member::process).toList();
  }

  private long cpuMillis(Component part) {
    return members(part).stream().mapToLong(member -> member.use().cpuTicks()).sum()
        * ProcessUse.TICK_MILLIS;
  }

  /** Returns the CPU time of all components except PostgreSQL. */
  long controlCpuMillis() {
    return parts.keySet().stream().filter(Component::isControl).mapToLong(this::cpuMillis).sum();
  }

  /** Returns each component's current memory, and its CPU time since an earlier sample. */
  SortedMap<String, ClusterCost.PartCost> since(UsageSample before) {
    SortedMap<String, ClusterCost.PartCost> costs = new TreeMap<>();
    for (Component part : parts.keySet()) {
      costs.put(
          part.id(),
          new ClusterCost.PartCost(
              members(part).size(),
              members(part).stream().mapToLong(it -> it.use().residentKilobytes()).sum(),
              members(part).stream().mapToLong(it -> it.use().proportionalKilobytes()).sum(),
              Math.max(0, cpuMillis(part) - before.cpuMillis(part))));
    }
    return costs;
  }
}
