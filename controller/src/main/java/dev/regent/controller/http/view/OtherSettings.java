package dev.regent.controller.http.view;

import dev.regent.controller.http.view.text.Words;
import dev.regent.controller.ledger.Replica;
import dev.regent.controller.role.view.Observations;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.state.DatabaseState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the settings in a node's configuration file that differ from those that the ledger has in
 * force.
 */
final class OtherSettings {
  private OtherSettings() {}

  static List<String> of(VoterState voter) {
    Replica replica = voter.replica();
    String self = voter.setup().self().name();
    List<String> differences = new ArrayList<>();
    ProtectionMode mode = voter.setup().database().mode();
    boolean ordered = replica.state().flatMap(DatabaseState::order).isPresent();
    if (replica.mode(mode) != mode && !ordered && !voter.setup().database().hasDefaultMode()) {
      differences.add(
          ("%s: mode is %s in its file, but %s is in force; change it with regent set-mode"
                  + " --mode %2$s once the cluster is redundant")
              .formatted(self, Words.of(mode), Words.of(replica.mode(mode))));
    }
    Duration ttl = voter.setup().lease().ttl();
    if (!voter.setup().ttl(replica.state()).equals(ttl)) {
      differences.add(
          "%s: lease.ttl is %d ms in its file, and %d ms in force until a pause and a resume"
              .formatted(self, ttl.toMillis(), replica.ttl(ttl).toMillis()));
    }
    differences.addAll(watchdogs(voter));
    return List.copyOf(differences);
  }

  /**
   * Reports the nodes whose watchdog needs a longer lease than the profile in force has. That
   * happens if a node joins, or gets a watchdog, after an operator has set a shorter profile (H4).
   */
  private static List<String> watchdogs(VoterState voter) {
    Duration ttl = voter.setup().lease().ttl();
    return voter.observations().reports().values().stream()
        .map(Observations.Heard::what)
        .filter(_ -> voter.setup().overridden().isPresent())
        .filter(
            report -> report.watchdogTtl().filter(needed -> ttl.compareTo(needed) < 0).isPresent())
        .map(report ->
            ("%s: the kernel watchdog is set up for a longer lease than the profile in force has;"
                    + " set that profile in the node's file, and stop and start the node")
                .formatted(report.session().node()))
        .toList();
  }
}
