package dev.regent.simulation.script;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Session;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.Token;
import dev.regent.protocol.journal.JournalEvent;
import dev.regent.simulation.world.World;
import dev.regent.simulation.world.base.Nanos;
import dev.regent.simulation.world.base.SplitMix;
import dev.regent.simulation.world.base.WorldProbe;
import java.util.BitSet;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Injects faults right after steps of the protocol, such as a journal write or the promote signal.
 * Random timing rarely hits such moments, for example the milliseconds between granting a node the
 * primary role and promoting its server. This class records which fault struck at which step.
 */
final class StepFaults implements WorldProbe {
  private static final int SHARE_PERCENT = 8;
  private static final long LONGEST = 40 * Nanos.MILLI;

  private final World world;
  private final SplitMix random;
  private final Chaos chaos;
  private final SortedSet<String> reached = new TreeSet<>();

  StepFaults(World world, SplitMix random, Chaos chaos) {
    this.world = world;
    this.random = random;
    this.chaos = chaos;
  }

  /** Returns each combination of a step and a fault that occurred, as {@code step: FAULT}. */
  SortedSet<String> reached() {
    return reached;
  }

  @Override
  public void stored(NodeId node, JournalEvent event) {
    at(
        switch (event) {
          case JournalEvent.EntryAccepted accepted ->
              accepted.entry().event().getClass().getSimpleName();
          case JournalEvent.Created created -> "Created";
          case JournalEvent.PromiseMade promise -> "PromiseMade";
          case JournalEvent.VectorConfirmed vector -> "VectorConfirmed";
          case JournalEvent.Admitted admitted -> "Admitted";
        });
  }

  @Override
  public void obeyed(Session session, Revision revision) {
    at("Obeyed");
  }

  @Override
  public void signalled(Session session, Token token) {
    at("Signalled");
  }

  @Override
  public void promoted(NodeId node, TimelineId timeline, BitSet rows) {
    at("LeftRecovery");
  }

  /**
   * May schedule a fault shortly after the step. The fault is not injected at once, because this
   * method is called in the middle of a simulated event, which must finish first.
   */
  private void at(String step) {
    if (random.percent(SHARE_PERCENT)) {
      long delay = random.between(1, LONGEST);
      world
          .sim()
          .agenda()
          .after(delay, () -> chaos.strike().ifPresent(fault -> reached.add(step + ": " + fault)));
    }
  }
}
