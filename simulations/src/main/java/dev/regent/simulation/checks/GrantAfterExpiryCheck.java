package dev.regent.simulation.checks;

import dev.regent.controller.ledger.Leadership;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.state.Phase;
import dev.regent.simulation.world.World;
import dev.regent.simulation.world.base.WorldProbe;
import dev.regent.simulation.world.postgres.Postgres;

/**
 * Checks that the leader proposes a new primary only when a majority of the voters no longer grants
 * the lease to the revoked token, unless the old holder is confirmed to be off (R2). It also checks
 * that the chosen node's WAL receiver is stopped at that time, because the node's WAL position must
 * be final when it is compared with those of the other candidates (S2).
 */
public final class GrantAfterExpiryCheck implements WorldProbe {
  private final World world;
  private final LinearLedgerCheck ledger;
  private final OneToken slots;
  private Revision seen = Revision.NONE;

  public GrantAfterExpiryCheck(World world, LinearLedgerCheck ledger, OneToken slots) {
    this.world = world;
    this.ledger = ledger;
    this.slots = slots;
  }

  @Override
  public void voter(NodeId node, VoterState state) {
    if (state.leadership() instanceof Leadership.Leading leading
        && leading.pending().isPresent()
        && leading.pending().get().entry().revision().isAbove(seen)) {
      seen = leading.pending().get().entry().revision();
      proposed(leading.pending().get().entry());
    }
  }

  private void proposed(Entry entry) {
    if (entry.event() instanceof LedgerEvent.PrimaryGranted granted) {
      ledger
          .entry(entry.previous())
          .filter(before -> before.state().phase() instanceof Phase.Revoked)
          .ifPresent(before -> requireEnd(before, granted));
    }
  }

  private void requireEnd(Entry before, LedgerEvent.PrimaryGranted granted) {
    Phase.Revoked revoked = (Phase.Revoked) before.state().phase();
    boolean over =
        !Majority.of(
            before.state().voters(),
            voter -> slots.isHeld(voter.node(), revoked.token(), world.now()));
    if (!revoked.fenced() && !over) {
      throw new Violation("R2: %s while a majority holds %s".formatted(granted, revoked.token()));
    }
    Postgres chosen = world.server(granted.holder().node());
    if (chosen.facts().isReceiving()) {
      throw new Violation("S2: %s is ranked before it is cut".formatted(chosen.node()));
    }
  }
}
