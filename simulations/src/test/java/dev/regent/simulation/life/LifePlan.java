package dev.regent.simulation.life;

import dev.regent.simulation.untidy.OwnArchive;
import dev.regent.simulation.untidy.Untidiness;
import dev.regent.simulation.untidy.UntidyWorkload;
import dev.regent.simulation.untidy.Work;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** What a cluster is like, and the steps that it goes through. */
record LifePlan(Untidiness untidiness, List<Step> steps) {
  static final LifePlan PLAIN = new LifePlan(new Untidiness(false, false), List.of());

  private static final Set<String> UPGRADES = Set.of("upgrade", "online-upgrade");
  private static final Set<String> WITH_BACKUPS =
      Set.of("backup", "restore-test", "accept-restore", "archive-outage", "damaged-page");

  static Untidiness untidinessOf(long seed) {
    return new Untidiness(seed % 3 != 1, seed % 6 == 0);
  }

  /** Leaves out the steps that need backups or a later version, if the cluster has none. */
  static LifePlan of(Untidiness untidiness, int laterVersions, List<Step> wanted) {
    int upgrades = untidiness.hasOwnArchive() ? 0 : laterVersions;
    List<Step> steps = new ArrayList<>();
    for (Step step : wanted) {
      String name = step.action().name();
      if (UPGRADES.contains(name)
          ? upgrades-- > 0
          : !(untidiness.hasOwnArchive() && WITH_BACKUPS.contains(name))) {
        steps.add(step);
      }
    }
    return new LifePlan(untidiness, steps);
  }

  /** An online upgrade refuses a cluster that allows prepared transactions. */
  Set<Work> work() {
    Set<Work> kinds = untidiness.hasWorkload() ? Work.selected() : EnumSet.noneOf(Work.class);
    if (steps.stream().anyMatch(step -> step.action().name().equals("online-upgrade"))) {
      kinds.remove(Work.PREPARED);
    }
    return kinds;
  }

  /** Returns the settings that this plan needs, as {@code name=value}. */
  Stream<String> settings() {
    Map<String, String> settings = new TreeMap<>();
    if (work().contains(Work.PREPARED)) {
      settings.putAll(UntidyWorkload.SETTINGS);
    }
    if (!work().isEmpty()) {
      // An online upgrade needs one of each for every database that the workload creates.
      Stream.of("max_replication_slots", "max_worker_processes")
          .forEach(name -> settings.put(name, "20"));
    }
    if (untidiness.hasOwnArchive()) {
      settings.putAll(new OwnArchive(Path.of(Machines.REPOSITORY)).settings());
    }
    return settings.entrySet().stream().map(it -> it.getKey() + "=" + it.getValue());
  }
}
