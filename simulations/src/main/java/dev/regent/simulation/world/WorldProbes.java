package dev.regent.simulation.world;

import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Session;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.Token;
import dev.regent.protocol.journal.JournalEvent;
import dev.regent.protocol.message.Envelope;
import dev.regent.protocol.permit.Extension;
import dev.regent.simulation.world.base.Inspector;
import dev.regent.simulation.world.base.WorldProbe;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/** Passes every event to every check. */
final class WorldProbes implements Inspector {
  private final List<WorldProbe> all = new ArrayList<>();
  private final List<Inspector> inspectors = new ArrayList<>();
  private boolean hasRollback;
  private boolean hasManualPromotion;

  void add(WorldProbe probe) {
    all.add(probe);
    if (probe instanceof Inspector inspector) {
      inspectors.add(inspector);
    }
  }

  @Override
  public void happened() {
    for (Inspector inspector : inspectors) {
      inspector.happened();
    }
  }

  @Override
  public void deciding(NodeId node) {
    for (WorldProbe probe : all) {
      probe.deciding(node);
    }
  }

  @Override
  public void voter(NodeId node, VoterState state) {
    for (WorldProbe probe : all) {
      probe.voter(node, state);
    }
  }

  @Override
  public void claimed(NodeId leader, Revision committed) {
    for (WorldProbe probe : all) {
      probe.claimed(leader, committed);
    }
  }

  @Override
  public void stored(NodeId node, JournalEvent event) {
    for (WorldProbe probe : all) {
      probe.stored(node, event);
    }
  }

  @Override
  public void obeyed(Session session, Revision revision) {
    for (WorldProbe probe : all) {
      probe.obeyed(session, revision);
    }
  }

  @Override
  public void signalled(Session session, Token token) {
    for (WorldProbe probe : all) {
      probe.signalled(session, token);
    }
  }

  @Override
  public void promoted(NodeId node, TimelineId timeline, BitSet rows) {
    for (WorldProbe probe : all) {
      probe.promoted(node, timeline, rows);
    }
  }

  @Override
  public void acknowledged(NodeId node, TimelineId timeline, int row) {
    for (WorldProbe probe : all) {
      probe.acknowledged(node, timeline, row);
    }
  }

  @Override
  public void sent(Envelope envelope) {
    for (WorldProbe probe : all) {
      probe.sent(envelope);
    }
  }

  @Override
  public void deleted(NodeId node) {
    for (WorldProbe probe : all) {
      probe.deleted(node);
    }
  }

  @Override
  public void overwritten(NodeId node) {
    for (WorldProbe probe : all) {
      probe.overwritten(node);
    }
  }

  @Override
  public void read(NodeId node, BitSet rows) {
    for (WorldProbe probe : all) {
      probe.read(node, rows);
    }
  }

  @Override
  public void extended(NodeId node, Extension extension) {
    for (WorldProbe probe : all) {
      probe.extended(node, extension);
    }
  }

  @Override
  public void rolledBack(NodeId node) {
    hasRollback = true;
    all.forEach(probe -> probe.rolledBack(node));
  }

  @Override
  public void promotedByHand(NodeId node, BitSet rows) {
    hasManualPromotion = true;
    all.forEach(probe -> probe.promotedByHand(node, rows));
  }

  @Override
  public void discarding(NodeId node, BitSet rows) {
    all.forEach(probe -> probe.discarding(node, rows));
  }

  @Override
  public void lossAccepted() {
    all.forEach(probe -> probe.lossAccepted());
  }

  boolean hasRollback() {
    return hasRollback;
  }

  boolean hasManualPromotion() {
    return hasManualPromotion;
  }
}
