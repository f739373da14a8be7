package dev.regent.simulation.checks;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.wal.AcknowledgedPosition;
import dev.regent.simulation.world.World;
import dev.regent.simulation.world.base.Nanos;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Says which acknowledged rows the voters' stored positions protect against a snapshot (A1). The
 * rows of the last second are not protected yet, and neither are those whose positions a majority
 * of the voters has lost to snapshots too.
 */
final class StoredPositions {
  private final World world;
  private final LinearLedgerCheck ledger;
  private final SortedMap<Integer, WalPosition> rows = new TreeMap<>();

  StoredPositions(World world, LinearLedgerCheck ledger) {
    this.world = world;
    this.ledger = ledger;
  }

  void acknowledged(NodeId node, int row) {
    rows.put(row, world.server(node).facts().positionOf(row));
  }

  /**
   * Returns the position that a majority of the voters has had on disk for so long that every
   * leader must have heard of it.
   */
  WalPosition ofMajority() {
    long since =
        world.now() - 2 * Nanos.of(world.settings().profile().election().electionTimeout());
    List<WalPosition> stored =
        ledger.newest().stream()
            .flatMap(entry -> entry.state().voters().nodes().stream())
            .map(voter -> world.node(voter).disk().acknowledged().storedSince(since).positions())
            .map(all -> all.isEmpty() ? WalPosition.NONE : all.getFirst().position())
            .sorted()
            .toList();
    return stored.isEmpty() ? WalPosition.NONE : stored.get((stored.size() - 1) / 2);
  }

  /** Returns those of the rows that lie at or before the position. */
  BitSet upTo(WalPosition position, BitSet among) {
    return filter(among, own -> own.compareTo(position) <= 0);
  }

  /** Returns those of the rows that this node itself knows to be acknowledged. */
  BitSet knownTo(NodeId node, BitSet among) {
    List<AcknowledgedPosition> known = world.node(node).disk().acknowledged().stored().positions();
    return filter(
        among,
        own ->
            known.stream()
                .anyMatch(one ->
                    one.synchronous()
                        && one.timeline().equals(own.timeline())
                        && one.position().compareTo(own) >= 0));
  }

  private BitSet filter(BitSet among, Predicate<WalPosition> isCovered) {
    BitSet covered = new BitSet();
    among.stream()
        .filter(row -> Optional.ofNullable(rows.get(row)).filter(isCovered).isPresent())
        .forEach(covered::set);
    return covered;
  }
}
