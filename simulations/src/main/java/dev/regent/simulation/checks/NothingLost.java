package dev.regent.simulation.checks;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.journal.JournalEvent;
import dev.regent.protocol.state.Phase;
import dev.regent.simulation.world.World;
import dev.regent.simulation.world.base.WorldProbe;
import dev.regent.simulation.world.postgres.Postgres;
import java.util.BitSet;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * I2: a later primary has every write that was acknowledged, or that a client read from a primary.
 * Each simulated write is one numbered row. A loss is a violation, unless the write was
 * acknowledged in {@code performance} mode, an operator accepted the loss, a restore removed the
 * row, or the primary role was at the other site in between. Such permitted losses are only
 * counted.
 *
 * <p>A1: after a snapshot or a promotion by hand, a server is judged when it serves as the ledger's
 * primary. It may lack the rows that {@link StoredPositions} do not protect.
 *
 * <p>A2: without an operator, no node gives up such a row if it knows that the row was
 * acknowledged, or a row that it acknowledged after a promotion by hand.
 */
public final class NothingLost implements WorldProbe {
  private final World world;
  private final LinearLedgerCheck ledger;
  private final BitSet promised = new BitSet();

  /**
   * The rows acknowledged in performance mode, which a failover may lose. With the first write that
   * is acknowledged in a synchronous mode, they move to {@link #promised}, the rows that must not
   * be lost.
   */
  private final BitSet loose = new BitSet();

  private TimelineId newest = TimelineId.NONE;
  private BitSet newestRows = new BitSet();
  private TimelineId restored = TimelineId.NONE;
  private BitSet restoredRows = new BitSet();
  private Revision judged = Revision.NONE;
  private int lost;

  private final StoredPositions positions;

  /** The protected position at each promotion or resume that has not served a client yet. */
  private final SortedMap<NodeId, WalPosition> unserved = new TreeMap<>();

  /** The acknowledged rows that the primary lacks, although no operator has accepted that. */
  private final BitSet unaccepted = new BitSet();

  private final BitSet byHand = new BitSet();
  private boolean isResumeAccepted;

  public NothingLost(World world, LinearLedgerCheck ledger) {
    this.world = world;
    this.ledger = ledger;
    this.positions = new StoredPositions(world, ledger);
  }

  /** Returns how many acknowledged rows were lost where the mode or an operator allowed it (S3). */
  public int lost() {
    return lost;
  }

  /** Returns whether the server's data directory is intact and has every acknowledged row. */
  public boolean isComplete(Postgres server) {
    BitSet missing = (BitSet) promised.clone();
    missing.or(loose);
    return server.facts().isIntact() && server.facts().unflushed(missing).isEmpty();
  }

  @Override
  public void promoted(NodeId node, TimelineId timeline, BitSet rows) {
    completeRestore();
    if (timeline.compareTo(newest) < 0) {
      // A frozen machine woke up and completed a promotion that has been superseded, so its server
      // does not count as a later primary.
      return;
    }
    if (ledger.restoreGranted(timeline).isPresent()) {
      restored = timeline;
      restoredRows = rows;
      return;
    }
    if (world.hasRollback()) {
      // If the previous primary has served no client, its position still is the one that counts.
      Optional<WalPosition> earlier =
          ledger
              .newest()
              .flatMap(entry -> entry.state().lastPromoted())
              .map(last -> unserved.get(last.node()));
      unserved.put(node, earlier.orElseGet(positions::ofMajority));
    } else {
      judge(node, timeline, rows);
    }
  }

  @Override
  public void stored(NodeId node, JournalEvent event) {
    if (world.isTamperedWith()
        && event instanceof JournalEvent.EntryAccepted(Entry entry)
        && entry.event() instanceof LedgerEvent.ResumeRequested resume
        && !ledger.isCommitted(entry.revision())) {
      unserved.putIfAbsent(resume.holder().node(), positions.ofMajority());
    }
  }

  /**
   * Judges a server that has waited for its first client, once the ledger has made it the primary.
   */
  private void serves(NodeId node, TimelineId timeline) {
    if (!unserved.containsKey(node) || !isPrimaryOn(node, timeline)) {
      return;
    }
    BitSet rows = world.server(node).facts().rowsHere();
    BitSet exposed = (BitSet) promised.clone();
    exposed.andNot(rows);
    exposed.andNot(positions.upTo(Objects.requireNonNull(unserved.remove(node)), exposed));
    lost += exposed.cardinality();
    unaccepted.or(exposed);
    promised.andNot(exposed);
    judge(node, timeline, rows);
    // A loss that an operator has accepted since this server's grant concerns its successor.
    judged = ledger.newest().orElseThrow().state().lastPromoted().orElseThrow().token().revision();
  }

  private boolean isPrimaryOn(NodeId node, TimelineId timeline) {
    return ledger
        .newest()
        .flatMap(entry -> entry.state().lastPromoted())
        .filter(last -> last.node().equals(node) && last.timeline().equals(timeline))
        .isPresent();
  }

  @Override
  public void lossAccepted() {
    isResumeAccepted = true;
  }

  @Override
  public void promotedByHand(NodeId node, BitSet rows) {
    byHand.or(rows);
  }

  @Override
  public void discarding(NodeId node, BitSet rows) {
    completeRestore();
    BitSet given = (BitSet) rows.clone();
    given.and(unaccepted);
    given = positions.knownTo(node, given);
    if (!given.isEmpty() && !hasAcceptedLossSince(judged)) {
      throw new Violation("A2: %s gives up the acknowledged rows %s".formatted(node, given));
    }
    if (rows.intersects(byHand) && !hasAcceptedLossSince(judged)) {
      throw new Violation("A2: %s gives up rows of a promotion by hand".formatted(node));
    }
  }

  private void judge(NodeId node, TimelineId timeline, BitSet rows) {
    BitSet missing = (BitSet) promised.clone();
    missing.andNot(rows);
    byHand.andNot(rows);
    if (isLossAccepted()) {
      lost += missing.cardinality();
      promised.and(rows);
      missing.clear();
      unaccepted.clear();
    }
    lost += loose.cardinality();
    loose.and(rows);
    lost -= loose.cardinality();
    if (!missing.isEmpty()) {
      throw new Violation(
          "I2: %s promoted onto timeline %s without %d promised rows, the first is %d"
              .formatted(node, timeline, missing.cardinality(), missing.nextSetBit(0)));
    }
    newest = timeline;
    newestRows = rows;
  }

  /**
   * Counts the rows that a restore removed as permitted losses, but only once the restore's
   * promotion is committed (B5).
   */
  private void completeRestore() {
    if (restored.compareTo(newest) > 0 && ledger.isRestoredOn(restored)) {
      lost += promised.cardinality() + loose.cardinality();
      promised.and(restoredRows);
      loose.and(restoredRows);
      lost -= promised.cardinality() + loose.cardinality();
      unaccepted.clear();
      byHand.andNot(restoredRows);
      newest = restored;
      newestRows = restoredRows;
    }
  }

  /**
   * Returns whether an operator has accepted a loss since the last promotion, or this site has been
   * a standby since then. {@link SitesCheck} judges what a move between sites loses.
   */
  private boolean isLossAccepted() {
    boolean accepted = isResumeAccepted || hasAcceptedLossSince(judged);
    isResumeAccepted = false;
    judged = ledger.all().stream().map(Entry::revision).max(Revision::compareTo).orElse(judged);
    return accepted;
  }

  private boolean hasAcceptedLossSince(Revision revision) {
    return ledger.all().stream()
        .filter(entry -> entry.revision().isAbove(revision))
        .anyMatch(entry ->
            entry.state().phase() instanceof Phase.Standby
                || (entry.event() instanceof LedgerEvent.PrimaryRevoked revoked
                    && revoked.acceptDataLoss()));
  }

  private boolean isAsynchronous() {
    return !ledger
        .newest()
        .map(entry -> entry.state().isSynchronous())
        .orElseGet(() -> world.settings().mode().isSynchronous());
  }

  @Override
  public void acknowledged(NodeId node, TimelineId timeline, int row) {
    completeRestore();
    if (world.server(node).facts().hasWalByHand() && !isPrimaryOn(node, timeline)) {
      byHand.set(row);
      return;
    }
    serves(node, timeline);
    positions.acknowledged(node, row);
    if (timeline.compareTo(newest) < 0 && !newestRows.get(row)) {
      if (ledger.isReplaced(timeline) || isAsynchronous() || ledger.isAsynchronousOn(timeline)) {
        lost++;
        return;
      }
      throw new Violation(
          "I2: %s on timeline %s acknowledged row %d, which timeline %s does not have"
              .formatted(node, timeline, row, newest));
    }
    if (isAsynchronous()) {
      loose.set(row);
    } else {
      promised.or(loose);
      loose.clear();
      promised.set(row);
    }
  }

  @Override
  public void read(NodeId node, BitSet rows) {
    completeRestore();
    TimelineId timeline = world.server(node).timeline();
    serves(node, timeline);
    if (!world.server(node).facts().hasWalByHand()
        && !isAsynchronous()
        && !ledger.isAsynchronousOn(timeline)
        && !ledger.isReplaced(timeline)) {
      promised.or(rows);
    }
  }

  /**
   * Checks that the current primary has every acknowledged row, except for the permitted losses.
   */
  public void atTheEnd() {
    completeRestore();
    for (Postgres server : world.servers()) {
      if (server.isWritable() && server.timeline().compareTo(newest) >= 0) {
        BitSet missing = (BitSet) promised.clone();
        missing.or(loose);
        missing.andNot(server.facts().rowsHere());
        if (!missing.isEmpty()) {
          throw new Violation("I2: at the end %s lacks %s".formatted(server.node(), missing));
        }
      }
    }
  }
}
