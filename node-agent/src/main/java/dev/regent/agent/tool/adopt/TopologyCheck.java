package dev.regent.agent.tool.adopt;

import dev.regent.agent.engine.postgres.Adoption.Neighbour;
import java.util.List;
import java.util.Optional;

/** Checks that the data nodes form one primary with its standbys. It performs no I/O. */
final class TopologyCheck {
  private TopologyCheck() {}

  static List<Finding> findings(ServerFacts own, List<Neighbour> others) {
    return others.stream().flatMap(other -> finding(own, other).stream()).toList();
  }

  private static Optional<Finding> finding(ServerFacts own, Neighbour other) {
    if (other.problem().isPresent()) {
      return Optional.of(
          Finding.warning(
                  "%s could not be checked: %s".formatted(other.node(), other.problem().get()))
              .endedBy("run regent adopt there too, and then run it here again"));
    }
    if (!other.systemId().equals(own.systemId())) {
      return Optional.of(
          Finding.obstacle(
                  "%s has another database: system identifier %s, here %s"
                      .formatted(other.node(), other.systemId(), own.systemId()))
              .endedBy("stop the wrong one and move its data directory away"));
    }
    if (other.writable() && !own.standby()) {
      return Optional.of(
          Finding.obstacle(
                  "two primaries: %s is writable, and so is this one".formatted(other.node()))
              .endedBy("stop the one whose writes you want to discard: pg_ctl stop -m fast"));
    }
    boolean foreign =
        own.standby()
            ? other.writable() && own.timeline() > other.timeline()
            : other.timeline() > own.timeline();
    return foreign
        ? Optional.of(
            Finding.obstacle(
                    ("the standby is on timeline %d, which is not in the"
                            + " history of the primary's timeline %d")
                        .formatted(
                            Math.max(own.timeline(), other.timeline()),
                            Math.min(own.timeline(), other.timeline())))
                .endedBy("stop it and move its data directory away; Regent then reinitializes it"))
        : Optional.empty();
  }
}
