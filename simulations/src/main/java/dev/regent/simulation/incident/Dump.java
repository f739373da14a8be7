package dev.regent.simulation.incident;

import java.util.List;
import java.util.Optional;

/**
 * The history of a real cluster, as {@code regent history --json} exported it.
 *
 * @param cluster the cluster's settings, if the export includes them
 * @param transitions the ledger's events, oldest first
 */
record Dump(String database, Optional<Cluster> cluster, List<Transition> transitions) {
  Dump {
    transitions = List.copyOf(transitions);
  }

  /** The part of the settings that a history carries. */
  record Cluster(
      List<String> dataNodes,
      List<String> witnesses,
      String mode,
      int confirmations,
      long suspectTimeMs) {
    Cluster {
      dataNodes = List.copyOf(dataNodes);
      witnesses = List.copyOf(witnesses);
    }
  }
}
