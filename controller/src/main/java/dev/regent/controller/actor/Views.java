package dev.regent.controller.actor;

import dev.regent.controller.actor.metrics.Milestones;
import dev.regent.controller.actor.voter.VoterView;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.DatabaseName;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The current state of each of this node's voters. */
final class Views {
  private final Map<DatabaseName, VoterView> views = new ConcurrentHashMap<>();
  private final Map<DatabaseName, Milestones> milestones = new ConcurrentHashMap<>();

  VoterView of(DatabaseName database) {
    return views.computeIfAbsent(database, name -> new VoterView());
  }

  Milestones milestones(DatabaseName database) {
    return milestones.computeIfAbsent(database, name -> new Milestones(InstantSource.system()));
  }

  /**
   * Returns whether this node may form a new Akka cluster when it finds none.
   *
   * <p>Only a ledger's leader may, or the first voter in the election order while its ledger is not
   * formed yet. If other nodes could, one that restarted during a partition would form a second
   * cluster, and Akka never merges two clusters.
   */
  boolean mayBeginCluster() {
    return views.values().stream()
        .flatMap(view -> view.state().stream())
        .anyMatch(state -> isFirstUnformed(state) || state.isLeading());
  }

  private static boolean isFirstUnformed(VoterState state) {
    return !state.replica().isFormed() && state.setup().rank() == 0;
  }
}
