package dev.regent.simulation.page;

import java.util.List;

/**
 * A fault that a scenario injected into a cluster.
 *
 * @param to its end, which equals {@code from} for an instantaneous fault
 * @param nodes the names of the affected nodes; none if it affects all
 */
record Trouble(long from, long to, String text, List<String> nodes) {
  Trouble {
    nodes = List.copyOf(nodes);
  }

  boolean lasts() {
    return to > from;
  }

  Trouble until(long time) {
    return new Trouble(from, time, text, nodes);
  }
}
