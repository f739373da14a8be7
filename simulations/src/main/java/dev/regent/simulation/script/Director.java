package dev.regent.simulation.script;

import static dev.regent.controller.role.view.Membership.State.DOWNED;
import static dev.regent.controller.role.view.Membership.State.UNREACHABLE;
import static dev.regent.controller.role.view.Membership.State.UP;

import dev.regent.controller.role.view.Membership;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.TimelineId;
import dev.regent.simulation.scenario.Step;
import dev.regent.simulation.scenario.StepVerb;
import dev.regent.simulation.world.World;
import dev.regent.simulation.world.base.Link;
import dev.regent.simulation.world.base.Nanos;
import dev.regent.simulation.world.base.Volume;
import dev.regent.simulation.world.node.Node;
import dev.regent.simulation.world.node.Snapshot;
import dev.regent.simulation.world.postgres.ByHand;
import dev.regent.simulation.world.postgres.Postgres;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Applies the steps of a scenario to a cluster under Regent. */
public final class Director {
  private final World world;
  private final SortedMap<String, String> cast;
  private final Map<StepVerb, Consumer<StepArguments>> actions = new EnumMap<>(StepVerb.class);

  /**
   * Creates a director.
   *
   * @param cast maps each role that a scenario may use, such as {@code primary}, to a node's name
   */
  public Director(World world, SortedMap<String, String> cast) {
    this.world = world;
    this.cast = cast;
    network();
    processes();
    losses();
    actions.putAll(new OperatorActions(world).byVerb());
  }

  /** Performs the step now, regardless of its time. */
  public void perform(Step step) {
    Consumer<StepArguments> action =
        Objects.requireNonNull(actions.get(step.verb()), step.verb().form());
    action.accept(new StepArguments(world, cast, step.places()));
  }

  /**
   * Registers the faults of the network, and the false reports from Akka Cluster about which nodes
   * are reachable.
   */
  private void network() {
    actions.put(StepVerb.ISOLATE, step -> isolate(step.node(0)));
    actions.put(StepVerb.CUT, step -> step.oneWay(0, link -> link.cut(true)));
    actions.put(StepVerb.CUT_BOTH, step -> step.bothWays(0, link -> link.cut(true)));
    actions.put(StepVerb.CUT_CONTROL, step -> step.oneWay(0, link -> link.cutMessages(true)));
    actions.put(
        StepVerb.CUT_CONTROL_BOTH, step -> step.bothWays(0, link -> link.cutMessages(true)));
    actions.put(StepVerb.CUT_REPLICATION, step -> step.oneWay(0, link -> link.cutStreams(true)));
    actions.put(
        StepVerb.CUT_REPLICATION_BOTH, step -> step.bothWays(0, link -> link.cutStreams(true)));
    actions.put(StepVerb.RECONNECT, step -> step.oneWay(0, link -> link.cut(false)));
    actions.put(
        StepVerb.RECONNECT_REPLICATION, step -> step.oneWay(0, link -> link.cutStreams(false)));
    actions.put(StepVerb.LOSE, step -> step.oneWay(1, link -> link.losing(step.percent())));
    actions.put(StepVerb.LOSE_BOTH, step -> step.bothWays(1, link -> link.losing(step.percent())));
    actions.put(
        StepVerb.DELAY, step -> step.oneWay(1, link -> link.delaying(Nanos.MILLI, step.nanos(0))));
    actions.put(
        StepVerb.DELAY_BOTH,
        step -> step.bothWays(1, link -> link.delaying(Nanos.MILLI, step.nanos(0))));
    actions.put(
        StepVerb.DUPLICATE, step -> step.oneWay(1, link -> link.duplicating(step.percent())));
    actions.put(
        StepVerb.DUPLICATE_BOTH,
        step -> step.bothWays(1, link -> link.duplicating(step.percent())));
    actions.put(StepVerb.LATE, step -> step.oneWay(1, link -> link.late(step.percent())));
    actions.put(StepVerb.LATE_BOTH, step -> step.bothWays(1, link -> link.late(step.percent())));
    actions.put(StepVerb.MEND, step -> step.oneWay(0, Link::heal));
    actions.put(StepVerb.MEND_BOTH, step -> step.bothWays(0, Link::heal));
    actions.put(StepVerb.HEAL, step -> heal());
    actions.put(StepVerb.LOSE_ARP, step -> world.segment().lose(step.node(0)));
    membership();
  }

  /** Registers the steps that set what Akka Cluster reports, whether or not it is true. */
  private void membership() {
    actions.put(
        StepVerb.MISLEAD,
        step -> world.nodes().forEach(node -> node.hint(view(step.nodes(0), UNREACHABLE))));
    actions.put(
        StepVerb.MISLEAD_ONE, step -> step.machine().hint(view(step.nodes(1), UNREACHABLE)));
    actions.put(StepVerb.MISLEAD_DOWNED, step -> step.machine().hint(view(step.nodes(1), DOWNED)));
  }

  private Map<NodeId, Membership.State> view(List<NodeId> up, Membership.State others) {
    Map<NodeId, Membership.State> view = new TreeMap<>();
    world.nodes().forEach(node -> view.put(node.id(), up.contains(node.id()) ? UP : others));
    return view;
  }

  /** Registers the faults of machines, processes and clocks. */
  private void processes() {
    actions.put(StepVerb.POWER_OFF, step -> step.machine().powerOff());
    actions.put(StepVerb.POWER_ON, step -> step.machine().start());
    actions.put(StepVerb.FREEZE, step -> step.machine().freeze());
    actions.put(StepVerb.WAKE, step -> step.machine().wake());
    actions.put(StepVerb.KILL_DAEMON, step -> step.machine().killDaemon());
    actions.put(StepVerb.START_DAEMON, step -> step.machine().startDaemon());
    actions.put(StepVerb.FREEZE_DAEMON, step -> step.machine().freezeDaemon(true));
    actions.put(StepVerb.WAKE_DAEMON, step -> step.machine().freezeDaemon(false));
    actions.put(StepVerb.KILL_GUARD, step -> step.machine().killGuard(true));
    actions.put(
        StepVerb.KILL_POSTMASTER, step -> step.server(server -> server.killPostmaster(false)));
    actions.put(
        StepVerb.KILL_POSTMASTER_ONLY, step -> step.server(server -> server.killPostmaster(true)));
    actions.put(StepVerb.STOP_DAEMON, step -> step.machine().stopDaemon());
    actions.put(StepVerb.STOP_POSTGRES, step -> step.server(server -> new ByHand(server).stop()));
    actions.put(StepVerb.START_POSTGRES, step -> step.byHand(ByHand::start));
    actions.put(StepVerb.PROMOTE_BY_HAND, step -> step.byHand(ByHand::promote));
    actions.put(StepVerb.SET_CLOCK_AHEAD, step -> step.machine().clock().jumpWall(step.time(1)));
    actions.put(
        StepVerb.SET_CLOCK_BACK, step -> step.machine().clock().jumpWall(step.time(1).negated()));
    servers();
  }

  /** Registers the faults of servers and disks, and the load from clients. */
  private void servers() {
    actions.put(StepVerb.PAUSE_REPLAY, step -> step.byHand(hand -> hand.holdReplay(true)));
    actions.put(StepVerb.RESUME_REPLAY, step -> step.byHand(hand -> hand.holdReplay(false)));
    actions.put(
        StepVerb.REPLAY_AT,
        step -> step.server(1, server -> server.strain().replayAt(step.number())));
    actions.put(StepVerb.LOAD, step -> step.server(server -> server.strain().load(true)));
    actions.put(StepVerb.END_LOAD, step -> step.server(server -> server.strain().load(false)));
    actions.put(StepVerb.TAKE_CONNECTIONS, step -> step.byHand(hand -> hand.crowd(true)));
    actions.put(StepVerb.FREE_CONNECTIONS, step -> step.byHand(hand -> hand.crowd(false)));
    actions.put(StepVerb.CANCEL_COMMITS, step -> step.byHand(ByHand::cancelCommits));
    actions.put(StepVerb.REMOVE_OLD_WAL, step -> step.byHand(ByHand::dropOldWal));
    actions.put(StepVerb.STALL_DISK, step -> step.volumes(Volume::stall));
    actions.put(StepVerb.STALL_DATA, step -> step.server(server -> server.volume().stall()));
    actions.put(StepVerb.STALL_JOURNAL, step -> step.machine().disk().volume().stall());
    actions.put(StepVerb.FILL_DISK, step -> step.volumes(Volume::fill));
    actions.put(StepVerb.FILL_DATA, step -> step.server(server -> server.volume().fill()));
    actions.put(StepVerb.FILL_JOURNAL, step -> step.machine().disk().volume().fill());
    actions.put(StepVerb.MEND_DISK, step -> step.volumes(Volume::mend));
    actions.put(StepVerb.HANG_POSTGRES, step -> step.machine().freezePostgres(true));
    actions.put(StepVerb.WAKE_POSTGRES, step -> step.machine().freezePostgres(false));
    actions.put(
        StepVerb.HANG_POSTMASTER, step -> step.server(server -> server.hangPostmaster(true)));
    actions.put(
        StepVerb.WAKE_POSTMASTER, step -> step.server(server -> server.hangPostmaster(false)));
  }

  /** Registers the losses of journals, data and machines. */
  private void losses() {
    actions.put(StepVerb.LOSE_JOURNAL, Director::loseJournal);
    actions.put(StepVerb.SET_JOURNAL_BACK, Director::setJournalBack);
    actions.put(StepVerb.TAKE_SNAPSHOT, step -> step.machine().takeSnapshot());
    actions.put(
        StepVerb.ROLL_BACK_DATA,
        step -> step.machine().snapshot().ifPresent(Snapshot::restoreData));
    actions.put(
        StepVerb.ROLL_BACK_STATE,
        step -> step.machine().snapshot().ifPresent(Snapshot::restoreState));
    actions.put(StepVerb.SERVE_ALONE, Director::serveAlone);
    actions.put(
        StepVerb.FOREIGN_TIMELINE,
        step -> step.server(source -> addForeignTimeline(step.world(), source)));
    actions.put(StepVerb.HANG_ARCHIVE, step -> hangArchive(step.world(), true));
    actions.put(StepVerb.WAKE_ARCHIVE, step -> hangArchive(step.world(), false));
    actions.put(StepVerb.LOSE_DATA, step -> step.server(Postgres::loseDisk));
    actions.put(StepVerb.FOREIGN_DATA, step -> step.byHand(ByHand::takeForeignData));
    actions.put(StepVerb.REJOIN, Director::rejoin);
    actions.put(
        StepVerb.REPLACE_MACHINE,
        step -> step.machine().replaceMachine("another than " + step.node(0)));
  }

  private static void loseJournal(StepArguments step) {
    step.machine().powerOff();
    step.machine().disk().loseJournal();
  }

  private static void setJournalBack(StepArguments step) {
    step.machine().powerOff();
    step.machine().disk().setJournalBack(step.time(1));
  }

  /** Like PostgreSQL, the restored copy takes the first number that no server has used. */
  private static void addForeignTimeline(World world, Postgres source) {
    TimelineId next =
        world.servers().stream()
            .map(Postgres::timeline)
            .reduce(TimelineId.NONE, TimelineId::max)
            .next();
    world.servers().forEach(server -> server.archive().addForeignTimeline(source, next));
  }

  private static void hangArchive(World world, boolean hangs) {
    world.servers().forEach(server -> server.archive().hang(hangs));
  }

  /** The machine stays off afterward. */
  private static void serveAlone(StepArguments step) {
    step.world().node(step.node(1)).powerOff();
    step.server(1, server -> new ByHand(server).serveAlone(step.number()));
  }

  /** Restarts the node's daemon with an empty data directory, as an operator would. */
  private static void rejoin(StepArguments step) {
    step.machine().stopDaemon();
    step.server(Postgres::loseDisk);
    step.machine().startDaemon();
  }

  private void isolate(NodeId node) {
    for (Node other : world.nodes()) {
      if (!other.id().equals(node)) {
        world.sim().network().link(node, other.id()).cut(true);
        world.sim().network().link(other.id(), node).cut(true);
      }
    }
  }

  private void heal() {
    world.sim().network().heal();
    world.segment().heal();
  }
}
