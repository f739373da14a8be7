package dev.regent.simulation.script;

import static dev.regent.controller.role.view.Membership.State.DOWNED;
import static dev.regent.controller.role.view.Membership.State.UNREACHABLE;
import static dev.regent.controller.role.view.Membership.State.UP;

import dev.regent.controller.role.view.Membership;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.NodeTask;
import dev.regent.protocol.ProfileName;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.command.Command;
import dev.regent.simulation.scenario.Step;
import dev.regent.simulation.scenario.StepVerb;
import dev.regent.simulation.scenario.Times;
import dev.regent.simulation.world.World;
import dev.regent.simulation.world.base.Link;
import dev.regent.simulation.world.base.Nanos;
import dev.regent.simulation.world.base.Volume;
import dev.regent.simulation.world.node.Node;
import dev.regent.simulation.world.postgres.ByHand;
import dev.regent.simulation.world.postgres.Postgres;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Applies the steps of a scenario to a cluster under Regent. */
public final class Director {
  private static final String BY = "the scenario";

  private final World world;
  private final SortedMap<String, String> cast;
  private final Map<StepVerb, Consumer<Scene>> actions = new EnumMap<>(StepVerb.class);

  /**
   * Creates a director.
   *
   * @param cast the node that each role stands for
   */
  public Director(World world, SortedMap<String, String> cast) {
    this.world = world;
    this.cast = cast;
    network();
    processes();
    people();
    maintenance(new RestoreServices(world));
  }

  /** Performs the step now, regardless of its time. */
  public void perform(Step step) {
    Consumer<Scene> action = Objects.requireNonNull(actions.get(step.verb()), step.verb().form());
    action.accept(new Scene(step.places()));
  }

  /** Registers the faults of the network and of the membership views. */
  private void network() {
    actions.put(StepVerb.ISOLATE, scene -> isolate(scene.node(0)));
    actions.put(StepVerb.CUT, scene -> scene.oneWay(0, link -> link.cut(true)));
    actions.put(StepVerb.CUT_BOTH, scene -> scene.bothWays(0, link -> link.cut(true)));
    actions.put(StepVerb.CUT_CONTROL, scene -> scene.oneWay(0, link -> link.cutMessages(true)));
    actions.put(
        StepVerb.CUT_CONTROL_BOTH, scene -> scene.bothWays(0, link -> link.cutMessages(true)));
    actions.put(StepVerb.CUT_REPLICATION, scene -> scene.oneWay(0, link -> link.cutStreams(true)));
    actions.put(
        StepVerb.CUT_REPLICATION_BOTH, scene -> scene.bothWays(0, link -> link.cutStreams(true)));
    actions.put(StepVerb.RECONNECT, scene -> scene.oneWay(0, link -> link.cut(false)));
    actions.put(
        StepVerb.RECONNECT_REPLICATION, scene -> scene.oneWay(0, link -> link.cutStreams(false)));
    actions.put(StepVerb.LOSE, scene -> scene.oneWay(1, link -> link.losing(scene.percent())));
    actions.put(
        StepVerb.LOSE_BOTH, scene -> scene.bothWays(1, link -> link.losing(scene.percent())));
    actions.put(
        StepVerb.DELAY,
        scene -> scene.oneWay(1, link -> link.delaying(Nanos.MILLI, scene.nanos(0))));
    actions.put(
        StepVerb.DELAY_BOTH,
        scene -> scene.bothWays(1, link -> link.delaying(Nanos.MILLI, scene.nanos(0))));
    actions.put(
        StepVerb.DUPLICATE, scene -> scene.oneWay(1, link -> link.duplicating(scene.percent())));
    actions.put(
        StepVerb.DUPLICATE_BOTH,
        scene -> scene.bothWays(1, link -> link.duplicating(scene.percent())));
    actions.put(StepVerb.LATE, scene -> scene.oneWay(1, link -> link.late(scene.percent())));
    actions.put(StepVerb.LATE_BOTH, scene -> scene.bothWays(1, link -> link.late(scene.percent())));
    actions.put(StepVerb.MEND, scene -> scene.oneWay(0, Link::heal));
    actions.put(StepVerb.MEND_BOTH, scene -> scene.bothWays(0, Link::heal));
    actions.put(StepVerb.HEAL, scene -> heal());
    actions.put(StepVerb.LOSE_ARP, scene -> world.segment().lose(scene.node(0)));
    membership();
  }

  /** Registers the steps that set what Akka Cluster reports, whether or not it is true. */
  private void membership() {
    actions.put(
        StepVerb.MISLEAD,
        scene -> world.nodes().forEach(node -> node.hint(view(scene.nodes(0), UNREACHABLE))));
    actions.put(
        StepVerb.MISLEAD_ONE, scene -> scene.machine().hint(view(scene.nodes(1), UNREACHABLE)));
    actions.put(
        StepVerb.MISLEAD_DOWNED, scene -> scene.machine().hint(view(scene.nodes(1), DOWNED)));
  }

  private Map<NodeId, Membership.State> view(List<NodeId> up, Membership.State others) {
    Map<NodeId, Membership.State> view = new TreeMap<>();
    world.nodes().forEach(node -> view.put(node.id(), up.contains(node.id()) ? UP : others));
    return view;
  }

  /** Registers the faults of machines, processes and clocks. */
  private void processes() {
    actions.put(StepVerb.POWER_OFF, scene -> scene.machine().powerOff());
    actions.put(StepVerb.POWER_ON, scene -> scene.machine().start());
    actions.put(StepVerb.FREEZE, scene -> scene.machine().freeze());
    actions.put(StepVerb.WAKE, scene -> scene.machine().wake());
    actions.put(StepVerb.KILL_DAEMON, scene -> scene.machine().killDaemon());
    actions.put(StepVerb.START_DAEMON, scene -> scene.machine().startDaemon());
    actions.put(StepVerb.FREEZE_DAEMON, scene -> scene.machine().freezeDaemon(true));
    actions.put(StepVerb.WAKE_DAEMON, scene -> scene.machine().freezeDaemon(false));
    actions.put(StepVerb.KILL_GUARD, scene -> scene.machine().killGuard(true));
    actions.put(
        StepVerb.KILL_POSTMASTER, scene -> scene.server(server -> server.killPostmaster(false)));
    actions.put(
        StepVerb.KILL_POSTMASTER_ONLY,
        scene -> scene.server(server -> server.killPostmaster(true)));
    actions.put(StepVerb.STOP_DAEMON, scene -> scene.machine().stopDaemon());
    actions.put(StepVerb.STOP_POSTGRES, scene -> scene.server(server -> new ByHand(server).stop()));
    actions.put(StepVerb.START_POSTGRES, scene -> scene.byHand(ByHand::start));
    actions.put(StepVerb.PROMOTE_BY_HAND, scene -> scene.byHand(ByHand::promote));
    actions.put(StepVerb.SET_CLOCK_AHEAD, scene -> scene.machine().clock().jumpWall(scene.time(1)));
    actions.put(
        StepVerb.SET_CLOCK_BACK,
        scene -> scene.machine().clock().jumpWall(scene.time(1).negated()));
    servers();
  }

  /** Registers the faults of servers and disks, and the load from clients. */
  private void servers() {
    actions.put(StepVerb.PAUSE_REPLAY, scene -> scene.byHand(hand -> hand.holdReplay(true)));
    actions.put(StepVerb.RESUME_REPLAY, scene -> scene.byHand(hand -> hand.holdReplay(false)));
    actions.put(
        StepVerb.REPLAY_AT,
        scene -> scene.server(1, server -> server.strain().replayAt(scene.number())));
    actions.put(StepVerb.LOAD, scene -> scene.server(server -> server.strain().load(true)));
    actions.put(StepVerb.END_LOAD, scene -> scene.server(server -> server.strain().load(false)));
    actions.put(StepVerb.TAKE_CONNECTIONS, scene -> scene.byHand(hand -> hand.crowd(true)));
    actions.put(StepVerb.FREE_CONNECTIONS, scene -> scene.byHand(hand -> hand.crowd(false)));
    actions.put(StepVerb.CANCEL_COMMITS, scene -> scene.byHand(ByHand::cancelCommits));
    actions.put(StepVerb.REMOVE_OLD_WAL, scene -> scene.byHand(ByHand::dropOldWal));
    actions.put(StepVerb.STALL_DISK, scene -> scene.volumes(Volume::stall));
    actions.put(StepVerb.STALL_DATA, scene -> scene.server(server -> server.volume().stall()));
    actions.put(StepVerb.STALL_JOURNAL, scene -> scene.machine().disk().volume().stall());
    actions.put(StepVerb.FILL_DISK, scene -> scene.volumes(Volume::fill));
    actions.put(StepVerb.FILL_DATA, scene -> scene.server(server -> server.volume().fill()));
    actions.put(StepVerb.FILL_JOURNAL, scene -> scene.machine().disk().volume().fill());
    actions.put(StepVerb.MEND_DISK, scene -> scene.volumes(Volume::mend));
    actions.put(StepVerb.HANG_POSTGRES, scene -> scene.machine().freezePostgres(true));
    actions.put(StepVerb.WAKE_POSTGRES, scene -> scene.machine().freezePostgres(false));
    actions.put(
        StepVerb.HANG_POSTMASTER, scene -> scene.server(server -> server.hangPostmaster(true)));
    actions.put(
        StepVerb.WAKE_POSTMASTER, scene -> scene.server(server -> server.hangPostmaster(false)));
  }

  /** Registers the losses of data and the operator's commands. */
  private void people() {
    actions.put(StepVerb.LOSE_JOURNAL, scene -> scene.loseJournal());
    actions.put(StepVerb.SET_JOURNAL_BACK, scene -> scene.setJournalBack());
    actions.put(StepVerb.LOSE_DATA, scene -> scene.server(Postgres::loseDisk));
    actions.put(StepVerb.FOREIGN_DATA, scene -> scene.byHand(ByHand::takeForeignData));
    actions.put(StepVerb.REJOIN, scene -> scene.rejoin());
    actions.put(
        StepVerb.REPLACE_MACHINE,
        scene -> scene.machine().replaceMachine("another than " + scene.node(0)));
    actions.put(StepVerb.SWITCHOVER, scene -> ask(switchover(Optional.empty(), false)));
    actions.put(StepVerb.SWITCHOVER_TO, scene -> ask(switchover(scene.target(0), false)));
    actions.put(
        StepVerb.FAILOVER_TO, scene -> ask(new Command.Failover(scene.target(0), false, BY)));
    actions.put(
        StepVerb.FAILOVER_ACCEPTING, scene -> ask(new Command.Failover(scene.target(0), true, BY)));
    actions.put(
        StepVerb.CONFIRM_FENCED, scene -> ask(new Command.ConfirmFenced(scene.node(0), BY)));
    actions.put(
        StepVerb.CONFIRM_GONE, scene -> ask(new Command.ConfirmVoterGone(scene.node(0), BY)));
    actions.put(StepVerb.PAUSE, scene -> ask(new Command.Pause(BY)));
    actions.put(StepVerb.RESUME, scene -> ask(new Command.Resume(BY)));
    ordersAtOneNode();
  }

  private void ordersAtOneNode() {
    actions.put(
        StepVerb.ASK_SWITCHOVER, scene -> scene.machine().ask(switchover(Optional.empty(), false)));
    actions.put(
        StepVerb.ASK_SWITCHOVER_TO,
        scene -> scene.machine().ask(switchover(scene.target(1), false)));
    actions.put(
        StepVerb.ASK_SWITCHOVER_AT_ONCE,
        scene -> scene.machine().ask(switchover(Optional.empty(), true)));
    actions.put(
        StepVerb.ASK_SWITCHOVER_TO_AT_ONCE,
        scene -> scene.machine().ask(switchover(scene.target(1), true)));
    actions.put(
        StepVerb.ASK_FAILOVER,
        scene -> scene.machine().ask(new Command.Failover(Optional.empty(), false, BY)));
    actions.put(
        StepVerb.ASK_FAILOVER_TO,
        scene -> scene.machine().ask(new Command.Failover(scene.target(1), false, BY)));
    actions.put(StepVerb.ASK_PAUSE, scene -> scene.machine().ask(new Command.Pause(BY)));
    actions.put(StepVerb.ASK_RESUME, scene -> scene.machine().ask(new Command.Resume(BY)));
    actions.put(StepVerb.SET_PROFILE, scene -> ask(scene.profile()));
    actions.put(StepVerb.SET_MODE, scene -> ask(scene.mode(0)));
    members();
    actions.put(StepVerb.ASK_MODE, scene -> scene.machine().ask(scene.mode(1)));
  }

  /** Registers the commands that change or maintain the members. */
  private void members() {
    actions.put(StepVerb.ADD_NODE, scene -> ask(new Command.AddNode(scene.node(0), false, BY)));
    actions.put(StepVerb.ADD_VOTER, scene -> ask(new Command.AddNode(scene.node(0), true, BY)));
    actions.put(StepVerb.REMOVE_NODE, scene -> ask(new Command.RemoveNode(scene.node(0), BY)));
    actions.put(StepVerb.GIVE_VOTE, scene -> ask(new Command.SetVote(scene.node(0), true, BY)));
    actions.put(StepVerb.TAKE_VOTE, scene -> ask(new Command.SetVote(scene.node(0), false, BY)));
    actions.put(StepVerb.DRAIN, scene -> ask(DrainSteps.drain(scene.node(0))));
    actions.put(StepVerb.UNDRAIN, scene -> ask(DrainSteps.undrain(scene.node(0))));
    actions.put(StepVerb.SET_ZONE, scene -> ask(ZoneSteps.put(scene.node(0), scene.places.get(1))));
    actions.put(StepVerb.RESTART_IN_TURN, scene -> ask(task(scene, NodeTask.Kind.RESTART)));
    actions.put(StepVerb.COPY_ANEW, scene -> ask(task(scene, NodeTask.Kind.COPY)));
    actions.put(StepVerb.BEGIN_MAINTENANCE, scene -> ask(maintenance(scene.node(0), true, BY)));
    actions.put(StepVerb.END_MAINTENANCE, scene -> ask(maintenance(scene.node(0), false, BY)));
  }

  private void maintenance(RestoreServices services) {
    actions.put(
        StepVerb.RESTORE_ON,
        scene -> world.leader().ifPresent(leader -> services.order(leader, scene.node(0))));
    actions.put(StepVerb.BACK_UP, _ -> world.leader().ifPresent(services::backUp));
    actions.put(
        StepVerb.LET_STEP_TAKE,
        scene -> LongStepFaults.set(world, scene.places.getFirst(), scene.time(1)));
    actions.put(StepVerb.ACCEPT_RESTORE, _ -> ask(new Command.AcceptRestore(Optional.empty(), BY)));
    actions.put(StepVerb.DISCARD_RESTORE, _ -> ask(new Command.DiscardRestore(BY)));
    actions.put(StepVerb.UPGRADE, _ -> UpgradeSteps.start(world));
    actions.put(StepVerb.KEEP_WAL, scene -> ask(WitnessSteps.enable(scene.node(0))));
    actions.put(StepVerb.STOP_KEEPING_WAL, _ -> ask(WitnessSteps.disable()));
    actions.put(StepVerb.LOSE_WAL_STORE, scene -> scene.machine().store().lose());
    actions.put(StepVerb.ABORT_UPGRADE, _ -> UpgradeSteps.abort(world));
    actions.put(StepVerb.UPGRADE_ONLINE, _ -> UpgradeSteps.startOnline(world));
    actions.put(StepVerb.SWITCH_VERSIONS, _ -> UpgradeSteps.switchVersions(world));
    actions.put(StepVerb.FINISH_UPGRADE, _ -> UpgradeSteps.keep(world));
  }

  private static Command task(Scene scene, NodeTask.Kind kind) {
    return new Command.RunTask(Optional.of(scene.node(0)), kind, Optional.empty(), BY);
  }

  static Command maintenance(NodeId node, boolean begins, String by) {
    Optional<Boolean> same = Optional.empty();
    return new Command.SetNode(
        node,
        Optional.empty(),
        same,
        same,
        same,
        Optional.of(begins),
        Optional.empty(),
        Optional.empty(),
        by);
  }

  private static Command switchover(Optional<NodeId> target, boolean atOnce) {
    return new Command.Switchover(target, atOnce, BY);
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

  /** Gives the command to the leader. If there is none, the operator gives up. */
  private void ask(Command command) {
    world.leader().ifPresent(leader -> leader.ask(command));
  }

  private NodeId node(String word) {
    return new NodeId(cast.getOrDefault(word, word));
  }

  /** The arguments of one step. */
  private final class Scene {
    private final List<String> places;

    private Scene(List<String> places) {
      this.places = places;
    }

    private NodeId node(int place) {
      return Director.this.node(places.get(place));
    }

    private Optional<NodeId> target(int place) {
      return Optional.of(node(place));
    }

    private List<NodeId> nodes(int place) {
      String words = places.get(place);
      return words.equals("nobody")
          ? List.of()
          : Stream.of(words.split("/")).map(Director.this::node).toList();
    }

    private Command mode(int place) {
      ProtectionMode mode = ProtectionMode.valueOf(places.get(place).toUpperCase(Locale.ROOT));
      return new Command.SetMode(Optional.of(mode), Optional.empty(), BY);
    }

    private Command profile() {
      return new Command.SetProfile(
          ProfileName.valueOf(places.getFirst().toUpperCase(Locale.ROOT)), BY);
    }

    private void loseJournal() {
      machine().powerOff();
      machine().disk().loseJournal();
    }

    private void setJournalBack() {
      machine().powerOff();
      machine().disk().setJournalBack(time(1));
    }

    /** Restarts the node's daemon with an empty data directory, as an operator would. */
    private void rejoin() {
      machine().stopDaemon();
      server(Postgres::loseDisk);
      machine().startDaemon();
    }

    private void byHand(Consumer<ByHand> what) {
      server(server -> what.accept(new ByHand(server)));
    }

    private void volumes(Consumer<Volume> what) {
      what.accept(machine().disk().volume());
      server(server -> what.accept(server.volume()));
    }

    private Node machine() {
      return world.node(node(0));
    }

    private void server(Consumer<Postgres> what) {
      server(0, what);
    }

    private void server(int place, Consumer<Postgres> what) {
      world.node(node(place)).postgres().ifPresent(what);
    }

    private int number() {
      return Integer.parseInt(places.getFirst());
    }

    private void oneWay(int first, Consumer<Link> what) {
      what.accept(world.sim().network().link(node(first), node(first + 1)));
    }

    private void bothWays(int first, Consumer<Link> what) {
      oneWay(first, what);
      what.accept(world.sim().network().link(node(first + 1), node(first)));
    }

    private int percent() {
      return Integer.parseInt(places.getFirst().replace("%", ""));
    }

    private Duration time(int place) {
      return Times.parse(places.get(place)).orElseThrow();
    }

    private long nanos(int place) {
      return Math.max(Nanos.MILLI, Nanos.of(time(place)));
    }
  }
}
