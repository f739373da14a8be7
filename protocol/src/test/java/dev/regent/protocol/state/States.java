package dev.regent.protocol.state;

import dev.regent.protocol.FormationId;
import dev.regent.protocol.Incarnation;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Voter;
import java.util.List;

/** Creates the state with which a test begins. The state's own methods change it further. */
final class States {
  private States() {}

  /** Returns a new formation with one voter, whose maximum TTL is not recorded. */
  static DatabaseState formed(NodeId voter, Revision since, ProtectionMode mode) {
    var voters = new VoterSet(since, List.of(new Voter(voter, new Incarnation(1), "m")));
    return new StateDraft(new FormationId("f"), voters, mode).state();
  }
}
