package dev.regent.simulation.checks;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Session;
import dev.regent.protocol.message.Envelope;
import dev.regent.protocol.message.Message;
import dev.regent.protocol.report.NodeReport;
import dev.regent.simulation.world.World;
import dev.regent.simulation.world.base.Inspector;
import dev.regent.simulation.world.postgres.Postgres;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Checks two rules for standbys.
 *
 * <p>S2: the report that a candidate sends in a failover is a promise. After sending it, the node
 * receives no WAL until it obeys a newer Instruction, even across restarts.
 *
 * <p>D1: a node deletes an old data directory only when the server on its new one is streaming. A
 * node may instead overwrite its data directory, but only while commits do not depend on it as a
 * synchronous standby.
 */
public final class ReceiverStaysCutCheck implements Inspector {
  private final World world;
  private final LinearLedgerCheck ledger;
  private final SortedMap<NodeId, Revision> promised = new TreeMap<>();
  private final SortedMap<NodeId, Revision> lastObeyed = new TreeMap<>();

  public ReceiverStaysCutCheck(World world, LinearLedgerCheck ledger) {
    this.ledger = ledger;
    this.world = world;
  }

  @Override
  public void sent(Envelope envelope) {
    if (envelope.message() instanceof Message.Report report) {
      report
          .report()
          .cut()
          .map(NodeReport.Cut::revision)
          .filter(cut -> !report.report().obeyed().isAbove(cut))
          .ifPresent(cut -> promised.put(envelope.from(), cut));
    }
  }

  @Override
  public void obeyed(Session session, Revision revision) {
    lastObeyed.put(session.node(), revision);
    if (Optional.ofNullable(promised.get(session.node())).filter(revision::isAbove).isPresent()) {
      promised.remove(session.node());
    }
  }

  @Override
  public void happened() {
    if (!promised.isEmpty()) {
      promised.forEach(this::requireCut);
    }
  }

  private void requireCut(NodeId node, Revision cut) {
    if (world.server(node).facts().isReceiving()) {
      throw new Violation("S2: %s promised a cut at %s and receives".formatted(node, cut));
    }
  }

  @Override
  public void deleted(NodeId node) {
    boolean streams =
        world.serversOfAllSites().stream()
            .anyMatch((Postgres other) -> follows(world.server(node), other));
    if (!streams) {
      throw new Violation("D1: %s deletes a directory, and nothing streams".formatted(node));
    }
  }

  @Override
  public void overwritten(NodeId node) {
    if (Optional.ofNullable(lastObeyed.get(node))
        .flatMap(ledger::entry)
        .filter(entry -> entry.state().countsOn(node))
        .isPresent()) {
      throw new Violation("D1: %s overwrites a directory that commits count on".formatted(node));
    }
  }

  /**
   * Returns whether the standby follows the source. A source that has moved to a later timeline
   * counts if it has every row of the standby.
   */
  private static boolean follows(Postgres standby, Postgres source) {
    return standby.facts().isFollowing(source)
        || (standby.facts().isStreamingFrom(source)
            && standby.facts().rowsHere().stream().allMatch(source.facts().rowsHere()::get));
  }

  @Override
  public void rolledBack(NodeId node) {
    promised.remove(node);
  }
}
