package dev.regent.simulation.checks;

import dev.regent.config.settings.check.Violation;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Session;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.Token;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.journal.Entry;
import dev.regent.simulation.world.World;
import dev.regent.simulation.world.base.WorldProbe;
import java.util.BitSet;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Checks that a promotion follows its committed grant (I5), that an agent obeys no instruction
 * older than its last one (I6), and that no timeline begins twice (S5).
 */
public final class AuthorizedPromotionCheck implements WorldProbe {
  private final World world;
  private final LinearLedgerCheck ledger;
  private final SortedMap<Session, Revision> obeyed = new TreeMap<>();
  private final SortedSet<TimelineId> begun = new TreeSet<>();

  public AuthorizedPromotionCheck(World world, LinearLedgerCheck ledger) {
    this.world = world;
    this.ledger = ledger;
  }

  @Override
  public void obeyed(Session session, Revision revision) {
    Revision last = obeyed.getOrDefault(session, Revision.NONE);
    if (last.isAbove(revision)) {
      throw new Violation("I6: %s obeys %s after %s".formatted(session, revision, last));
    }
    if (!ledger.isCommitted(revision)) {
      throw new Violation("L5: %s obeys %s, never committed".formatted(session, revision));
    }
    if (!isMeantFor(session)) {
      throw new Violation("L5: %s obeys %s, meant for another life".formatted(session, revision));
    }
    obeyed.put(session, revision);
  }

  private boolean isMeantFor(Session session) {
    return world
        .node(session.node())
        .agent()
        .filter(agent ->
            agent
                .state()
                .map(known -> known.order().filter(it -> it.receiver().equals(session)).isPresent())
                .orElse(true))
        .isPresent();
  }

  @Override
  public void signalled(Session session, Token token) {
    Optional<Entry> grant = ledger.entry(token.revision());
    boolean granted = grant.filter(entry -> grants(entry.event(), session)).isPresent();
    if (!granted) {
      throw new Violation("I5: %s promotes under %s: %s".formatted(session, token, grant));
    }
  }

  private static boolean grants(LedgerEvent event, Session session) {
    return (event instanceof LedgerEvent.PrimaryGranted granted && granted.holder().equals(session))
        || (event instanceof LedgerEvent.ResumeRequested resumed
            && resumed.holder().equals(session));
  }

  @Override
  public void promoted(NodeId node, TimelineId timeline, BitSet rows) {
    if (!begun.add(timeline)) {
      throw new Violation("S5: timeline " + timeline + " begins again, at " + node);
    }
  }
}
