package dev.regent.controller.voter;

import dev.regent.controller.role.view.RoleView;
import dev.regent.protocol.Format;
import dev.regent.protocol.Member;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.state.Phase;
import java.util.List;
import java.util.Optional;

/** Copies the members from the leader's configuration file into the ledger (M8, Z1). */
final class MemberRecording {
  private MemberRecording() {}

  /** Records the members that this voter knows. */
  static void propose(Turn turn) {
    Proposals.propose(turn, event(turn, turn.setup().members()));
  }

  /** Leaves out the zones if they would lock out a node that cannot read them (M17). */
  static LedgerEvent event(Turn turn, List<Member> members) {
    List<NodeId> older = hasZones(members) ? OperatorCommands.older(turn, Format.ZONES) : List.of();
    if (older.isEmpty()) {
      return new LedgerEvent.MembersRecorded(members);
    }
    turn.note(
        Effect.Level.WARN,
        ("the zones of the configuration file are not used, because %s cannot read them or does"
                + " not answer; once it runs this release, set them with regent set-node")
            .formatted(older));
    return new LedgerEvent.MembersRecorded(
        members.stream().map(member -> member.in(Optional.empty())).toList());
  }

  /** Zones count only in the ledger, so those of the file are recorded as soon as possible. */
  static boolean isDueForZones(Turn turn, RoleView view) {
    return view.state().members().isEmpty()
        && view.state().phase() instanceof Phase.Primary
        && hasZones(turn.setup().members())
        && OperatorCommands.older(turn, Format.ZONES).isEmpty();
  }

  private static boolean hasZones(List<Member> members) {
    return members.stream().anyMatch(member -> member.zone().isPresent());
  }
}
