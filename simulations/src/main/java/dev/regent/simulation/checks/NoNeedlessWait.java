package dev.regent.simulation.checks;

import dev.regent.config.settings.check.Violation;
import dev.regent.controller.ledger.Leadership;
import dev.regent.controller.role.FailoverDecision;
import dev.regent.controller.role.choice.RequiredWal;
import dev.regent.controller.role.choice.RoleDecision;
import dev.regent.controller.role.view.RoleView;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.message.Envelope;
import dev.regent.protocol.message.Message;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.state.Phase;
import dev.regent.protocol.wal.AcknowledgedWal;
import dev.regent.simulation.world.World;
import dev.regent.simulation.world.base.WorldProbe;

/**
 * Checks that the rules A1 and A2 cost nothing while no volume has gone back and no server was
 * promoted by hand. They then change no decision of the leader, and keep no node from rejoining.
 */
final class NoNeedlessWait implements WorldProbe {
  private final World world;

  NoNeedlessWait(World world) {
    this.world = world;
  }

  @Override
  public void sent(Envelope envelope) {
    if (envelope.message() instanceof Message.Report(NodeReport report)
        && report.problem().filter(NodeReport.Problem::awaitsChoice).isPresent()
        && !world.isTamperedWith()) {
      throw new Violation(
          "A2: %s waits for an operator: %s".formatted(envelope.from(), report.problem()));
    }
  }

  @Override
  public void voter(NodeId node, VoterState state) {
    if (state.leadership() instanceof Leadership.Leading leading
        && leading.active()
        && leading.pending().isEmpty()
        && leading.committed().state().phase() instanceof Phase.Revoked
        && !world.isTamperedWith()) {
      RoleView view = state.roleView(leading, world.node(node).clock().now());
      if (FailoverDecision.decide(view) instanceof RoleDecision.Hold
          && FailoverDecision.decide(withoutPositions(view))
              instanceof RoleDecision.Propose(LedgerEvent.PrimaryGranted grant)) {
        throw new Violation(
            "A1: %s is not granted, for lack of %s"
                .formatted(grant.holder(), RequiredWal.position(view)));
      }
    }
  }

  private static RoleView withoutPositions(RoleView view) {
    return new RoleView(
        view.self(),
        view.settings(),
        view.lease(),
        view.election(),
        view.entry(),
        view.observations().with(AcknowledgedWal.NONE),
        view.leaderMemory(),
        view.contacts(),
        view.now());
  }
}
