package dev.regent.simulation.checks;

import dev.regent.protocol.Lsn;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.SyncSet;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.restore.Restore;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.state.Phase;
import dev.regent.simulation.world.World;
import dev.regent.simulation.world.base.Inspector;
import dev.regent.simulation.world.postgres.Postgres;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Checks synchronous replication. A rule is a value of synchronous_standby_names, and each
 * simulated write is one numbered row.
 *
 * <ul>
 *   <li>S1: every acknowledged row is on at least k members of S, and every rule that is in force
 *       in PostgreSQL guarantees this.
 *   <li>S4: a promotion ends under a rule that lets no commit be acknowledged.
 *   <li>R6: a new primary admits clients only when k members of S have its WAL up to the end of its
 *       recovery.
 * </ul>
 */
public final class SynchronousCommitCheck implements Inspector {
  private static final int EVENTS_PER_LOOK = 400;

  private final World world;

  /** The nodes that may have lost a confirmation to a snapshot since the last promotion. */
  private final Set<NodeId> goneBack = new HashSet<>();

  private final LinearLedgerCheck ledger;
  private final BitSet acknowledged = new BitSet();
  private final SortedMap<NodeId, TimelineId> opened = new TreeMap<>();
  private TimelineId acknowledgedOn = TimelineId.NONE;
  private Revision looked = Revision.NONE;
  private Optional<Ruling> kept = Optional.empty();
  private int events;

  /**
   * The synchronous set that the ledger promises, and the rules that are in force in PostgreSQL.
   */
  private record Ruling(SyncSet sync, List<SyncRule> rules) {}

  public SynchronousCommitCheck(World world, LinearLedgerCheck ledger) {
    this.world = world;
    this.ledger = ledger;
  }

  @Override
  public void acknowledged(NodeId node, TimelineId timeline, int row) {
    if (!ledger.isAsynchronousOn(timeline) && !ledger.isReplaced(timeline)) {
      forgetReplacedRows();
      acknowledgedOn = TimelineId.max(acknowledgedOn, timeline);
      acknowledged.set(row);
    }
  }

  @Override
  public void promoted(NodeId node, TimelineId timeline, BitSet rows) {
    goneBack.clear();
    boolean blocks =
        world.server(node).facts().rulesInForce().stream().allMatch(SyncRule::isBlocking);
    if (!ledger.isAsynchronousOn(timeline) && !blocks) {
      throw new Violation(
          "S4: %s is promoted under %s".formatted(node, world.server(node).facts().rulesInForce()));
    }
  }

  @Override
  public void happened() {
    ledger.newest().filter(entry -> entry.state().isSynchronous()).ifPresent(this::look);
  }

  private void look(Entry entry) {
    DatabaseState state = entry.state();
    events++;
    if (state.phase() instanceof Phase.Standby) {
      // The synchronous set promises nothing once the site is a standby (X1). SitesCheck tracks the
      // rows from then on.
      acknowledged.clear();
    }
    if (!entry.revision().equals(looked) || events % EVENTS_PER_LOOK == 0) {
      looked = entry.revision();
      requireRows(entry);
    }
    if (state.phase() instanceof Phase.Primary primary) {
      Postgres server = world.server(primary.holder().node());
      if (server.isPrimary() && server.timeline().equals(primary.timeline())) {
        requireRules(entry, new Ruling(state.sync(), server.facts().rulesInForce()));
      }
    }
    for (Postgres server : world.servers()) {
      requireConfirmed(state, server);
    }
  }

  private void requireRows(Entry entry) {
    SyncSet sync = entry.state().sync();
    // During a restore, a member may have set its own data directory aside and put a restored
    // backup in its place. That backup lacks acknowledged rows, so the check is skipped (B4).
    boolean isSetAside = entry.state().restore().filter(Restore::mayBeInPlace).isPresent();
    if (sync.isAlone() || isSetAside || isLossForced()) {
      return;
    }
    forgetReplacedRows();
    List<BitSet> missing =
        sync.members().stream()
            .map(node ->
                entry.state().keepsWal(node)
                    ? world.node(node).store().unflushed(acknowledged)
                    : world.server(node).facts().unflushed(acknowledged))
            .toList();
    int spare = missing.size() - sync.confirmations();
    missing.stream()
        .flatMapToInt(BitSet::stream)
        .filter(row -> missing.stream().filter(rows -> rows.get(row)).count() > spare)
        .findFirst()
        .ifPresent(row -> {
          throw new Violation("S1: row %d is not on %s at %s".formatted(row, sync, entry));
        });
  }

  private void forgetReplacedRows() {
    if (ledger.isReplaced(acknowledgedOn)) {
      acknowledged.clear();
    }
  }

  /**
   * Returns whether a disk was destroyed or tampered with, or an operator accepted a loss (S3).
   * Missing rows are then left to {@link NothingLost}, which checks what later primaries have.
   */
  private boolean isLossForced() {
    return world.isTamperedWith()
        || world.servers().stream().anyMatch(Postgres::hasLostData)
        || ledger.all().stream()
            .anyMatch(entry ->
                entry.event() instanceof LedgerEvent.PrimaryRevoked revoked
                    && revoked.acceptDataLoss());
  }

  /**
   * Checks that PostgreSQL's rules keep the ledger's promise; k = 0 promises nothing. The
   * arithmetic is repeated here instead of calling the production code, so that bugs in that code
   * are caught.
   */
  private void requireRules(Entry entry, Ruling ruling) {
    if (kept.isPresent() && kept.get().equals(ruling)) {
      return;
    }
    kept = Optional.of(ruling);
    SyncSet sync = ruling.sync();
    for (SyncRule rule : ruling.rules()) {
      long outside =
          rule.standbys().stream().filter(node -> !sync.members().contains(node)).count();
      boolean kept =
          sync.isAlone() || rule.isBlocking() || sync.confirmations() + outside <= rule.required();
      if (!kept) {
        throw new Violation("S1: %s is in force under %s, %s".formatted(rule, sync, entry));
      }
    }
  }

  /**
   * Returns whether the server may open to clients in this phase. An agent that has begun to open
   * its server finishes doing so, even if the phase has changed. Three later phases are therefore
   * accepted too.
   *
   * <p>In a revocation or a switchover, the agent stops the server only after it has opened it. In
   * a resume after a pause, the same node is granted the primary role again, with k = 0. In a
   * restart in place, the agent may not have heard of the restart yet, and opens the server on the
   * old timeline.
   */
  private static boolean isServedBy(DatabaseState state, Postgres server) {
    NodeId node = server.node();
    return switch (state.phase()) {
      case Phase.Primary primary -> primary.holder().node().equals(node);
      case Phase.SwitchingOver switching -> switching.holder().node().equals(node);
      case Phase.Revoked revoked ->
          revoked.holder().node().equals(node)
              && state
                  .lastPromoted()
                  .filter(promotion -> promotion.token().equals(revoked.token()))
                  .isPresent();
      case Phase.Resuming resuming -> resuming.holder().node().equals(node);
      case Phase.Granted granted ->
          granted.inPlace()
              && granted.holder().node().equals(node)
              && state
                  .lastPromoted()
                  .filter(promotion -> promotion.timeline().equals(server.timeline()))
                  .isPresent();
      case Phase.Vacant _, Phase.Standby _, Phase.Bootstrapping _, Phase.Paused _ -> false;
    };
  }

  private void requireConfirmed(DatabaseState state, Postgres server) {
    boolean opens =
        server.isOpenPrimary()
            && !server.timeline().equals(opened.get(server.node()))
            && !server.facts().isJustWoken(world.now() - OnePrimary.WAKING);
    if (!opens) {
      return;
    }
    opened.put(server.node(), server.timeline());
    if (server.facts().isPromotedByHand(0) || state.phase() instanceof Phase.Paused) {
      return;
    }
    if (!isServedBy(state, server)) {
      throw new Violation("S4: " + server.node() + " opens in " + state.phase());
    }
    // Compare only the LSN. The simulated end of recovery writes no record, so a member that has
    // all WAL may still be on the old timeline.
    Lsn end = state.lastPromoted().orElseThrow().endOfRecovery();
    long confirmed =
        state.sync().members().stream()
            .filter(node -> goneBack.contains(node) || hasFlushed(state, node, end))
            .count();
    if (confirmed < state.sync().confirmations()) {
      throw new Violation("R6: %s opens, confirmed by %d".formatted(server.node(), confirmed));
    }
  }

  private boolean hasFlushed(DatabaseState state, NodeId node, Lsn end) {
    return state.keepsWal(node)
        ? world.node(node).store().hasFlushed(end)
        : world.server(node).facts().flushed().lsn().compareTo(end) >= 0;
  }

  @Override
  public void rolledBack(NodeId node) {
    goneBack.add(node);
  }
}
