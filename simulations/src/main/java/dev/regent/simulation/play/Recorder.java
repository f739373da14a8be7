package dev.regent.simulation.play;

import dev.regent.agent.guard.core.Armed;
import dev.regent.controller.http.view.history.HistoryView;
import dev.regent.controller.http.view.history.HistoryViews;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.journal.Entry;
import dev.regent.simulation.checks.LinearLedgerCheck;
import dev.regent.simulation.scenario.NodeSnapshot;
import dev.regent.simulation.scenario.Recording;
import dev.regent.simulation.scenario.Recording.Ack;
import dev.regent.simulation.scenario.Recording.Change;
import dev.regent.simulation.scenario.Recording.Kind;
import dev.regent.simulation.scenario.Recording.Lease;
import dev.regent.simulation.scenario.Recording.Mark;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.world.World;
import dev.regent.simulation.world.base.Inspector;
import dev.regent.simulation.world.base.Nanos;
import dev.regent.simulation.world.node.Node;
import dev.regent.simulation.world.postgres.Postgres;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Records the externally visible state of a cluster under Regent. */
final class Recorder implements Inspector {
  private final Cluster cluster;
  private final World world;
  private final LinearLedgerCheck ledger;
  private final SortedMap<NodeId, NodeSnapshot> looks = new TreeMap<>();
  private final List<Change> changes = new ArrayList<>();
  private final List<Mark> marks = new ArrayList<>();
  private final SortedMap<NodeId, Armed> armed = new TreeMap<>();
  private final List<Lease> leases = new ArrayList<>();
  private final List<Ack> acknowledged = new ArrayList<>();
  private final List<Ack> atVip = new ArrayList<>();
  private Optional<NodeId> leader = Optional.empty();
  private Revision told = Revision.NONE;
  private long start;
  private boolean begun;

  Recorder(Cluster cluster) {
    this.cluster = cluster;
    this.world = cluster.world();
    this.ledger = cluster.ledger();
  }

  /** Starts the recording, with the current time as time 0. */
  void begin() {
    start = world.now();
    ledger.all().stream().map(Entry::revision).max(Revision::compareTo).ifPresent(it -> told = it);
    begun = true;
    happened();
  }

  @Override
  public void happened() {
    if (!begun) {
      return;
    }
    leader = world.leader().map(Node::id);
    for (Node node : world.nodes()) {
      NodeSnapshot look = look(node);
      NodeSnapshot before = looks.put(node.id(), look);
      if (!look.equals(before)) {
        changes.add(new Change(now(), node.id().name(), look));
      }
      lease(node);
    }
  }

  /**
   * Records a change of the node's lease. The lease expires later than the guard's deadline by the
   * guard budget, which is the time that the guard has to kill the server (H3).
   */
  private void lease(Node node) {
    Optional<Armed> now = node.guard().flatMap(guard -> guard.state().rights().armed());
    Optional<Armed> before = Optional.ofNullable(armed.get(node.id()));
    if (now.equals(before)) {
      return;
    }
    now.ifPresentOrElse(it -> armed.put(node.id(), it), () -> armed.remove(node.id()));
    leases.add(
        new Lease(now(), node.id().name(), now.map(it -> end(node, it)).orElseGet(this::now)));
  }

  private long end(Node node, Armed right) {
    Duration budget = world.settings().profile().lease().guardBudget();
    return node.clock().virtualAt(right.deadline().plus(budget)) - start;
  }

  private NodeSnapshot look(Node node) {
    return new NodeSnapshot(
        part(node), node.hasVip(), leader.filter(node.id()::equals).isPresent());
  }

  private static NodeSnapshot.Part part(Node node) {
    if (!node.isPowered()) {
      return NodeSnapshot.Part.OFF;
    }
    if (node.isFrozen()) {
      return NodeSnapshot.Part.FROZEN;
    }
    return node.postgres().map(Recorder::part).orElse(NodeSnapshot.Part.WITNESS);
  }

  private static NodeSnapshot.Part part(Postgres server) {
    if (server.isOpenPrimary()) {
      return NodeSnapshot.Part.PRIMARY;
    }
    if (server.life().isEmpty()) {
      return server.isWritable() ? NodeSnapshot.Part.CLOSED : NodeSnapshot.Part.DOWN;
    }
    if (server.life().get().isFrozen()) {
      return NodeSnapshot.Part.FROZEN;
    }
    return server.isInRecovery() ? NodeSnapshot.Part.STANDBY : NodeSnapshot.Part.CLOSED;
  }

  @Override
  public void acknowledged(NodeId node, TimelineId timeline, int row) {
    if (begun) {
      Ack ack = new Ack(now(), node.name());
      acknowledged.add(ack);
      if (world.segment().leadsTo(node)) {
        atVip.add(ack);
      }
    }
  }

  /**
   * Adds the newly committed ledger entries to the timeline as decisions. The simulator calls this
   * when a leader announces that the ledger is committed up to a revision, after {@link
   * LinearLedgerCheck} has collected the entries up to that revision.
   */
  @Override
  public void claimed(NodeId from, Revision revision) {
    if (begun && revision.isAbove(told)) {
      ledger.all().stream()
          .filter(entry -> entry.revision().isAbove(told))
          .forEach(entry -> mark(Kind.DECISION, text(entry)));
    }
    told = revision.isAbove(told) ? revision : told;
  }

  private static String text(Entry entry) {
    HistoryView.EntryView view = HistoryViews.entry(entry);
    return "%s%s: %s"
        .formatted(view.event(), view.node().map(node -> " " + node).orElse(""), view.why());
  }

  void mark(Kind kind, String text) {
    marks.add(new Mark(now(), kind, text));
  }

  private long now() {
    return world.now() - start;
  }

  Recording recording(SortedMap<String, String> cast, boolean redundant, Optional<String> broken) {
    return new Recording(
        world.nodes().stream().map(node -> node.id().name()).toList(),
        cast,
        changes,
        marks,
        leases,
        acknowledged,
        atVip,
        world.settings().writesEach() * Nanos.MILLI,
        now(),
        cluster.lost(),
        redundant,
        broken);
  }
}
