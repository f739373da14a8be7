package dev.regent.simulation.script;

import dev.regent.protocol.Command;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.NodeTask;
import dev.regent.protocol.ProtectionMode;
import dev.regent.simulation.scenario.Step;
import dev.regent.simulation.scenario.Times;
import dev.regent.simulation.scenario.Verb;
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
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Does to a cell under Regent what a step says. */
public final class Director {
  private static final String BY = "the scenario";

  private final World world;
  private final SortedMap<String, String> cast;
  private final Map<Verb, Consumer<Scene>> actions = new EnumMap<>(Verb.class);

  /**
   * A director.
   *
   * @param cast which node a role's word stands for
   */
  public Director(World world, SortedMap<String, String> cast) {
    this.world = world;
    this.cast = cast;
    network();
    processes();
    people();
  }

  /** Does it now. */
  public void perform(Step step) {
    Consumer<Scene> action = Objects.requireNonNull(actions.get(step.verb()), step.verb().form());
    action.accept(new Scene(step.places()));
  }

  /** What happens to cables, messages and opinions. */
  private void network() {
    actions.put(Verb.ISOLATE, scene -> isolate(scene.node(0)));
    actions.put(Verb.CUT, scene -> scene.oneWay(0, link -> link.cut(true)));
    actions.put(Verb.CUT_BOTH, scene -> scene.bothWays(0, link -> link.cut(true)));
    actions.put(Verb.CUT_CONTROL, scene -> scene.oneWay(0, link -> link.cutMessages(true)));
    actions.put(Verb.CUT_CONTROL_BOTH, scene -> scene.bothWays(0, link -> link.cutMessages(true)));
    actions.put(Verb.CUT_REPLICATION, scene -> scene.oneWay(0, link -> link.cutStreams(true)));
    actions.put(
        Verb.CUT_REPLICATION_BOTH, scene -> scene.bothWays(0, link -> link.cutStreams(true)));
    actions.put(Verb.RECONNECT, scene -> scene.oneWay(0, link -> link.cut(false)));
    actions.put(
        Verb.RECONNECT_REPLICATION, scene -> scene.oneWay(0, link -> link.cutStreams(false)));
    actions.put(Verb.LOSE, scene -> scene.oneWay(1, link -> link.losing(scene.percent())));
    actions.put(Verb.LOSE_BOTH, scene -> scene.bothWays(1, link -> link.losing(scene.percent())));
    actions.put(
        Verb.DELAY, scene -> scene.oneWay(1, link -> link.delaying(Nanos.MILLI, scene.nanos(0))));
    actions.put(
        Verb.DELAY_BOTH,
        scene -> scene.bothWays(1, link -> link.delaying(Nanos.MILLI, scene.nanos(0))));
    actions.put(
        Verb.DUPLICATE, scene -> scene.oneWay(1, link -> link.duplicating(scene.percent())));
    actions.put(
        Verb.DUPLICATE_BOTH, scene -> scene.bothWays(1, link -> link.duplicating(scene.percent())));
    actions.put(Verb.LATE, scene -> scene.oneWay(1, link -> link.late(scene.percent())));
    actions.put(Verb.LATE_BOTH, scene -> scene.bothWays(1, link -> link.late(scene.percent())));
    actions.put(Verb.MEND, scene -> scene.oneWay(0, Link::heal));
    actions.put(Verb.MEND_BOTH, scene -> scene.bothWays(0, Link::heal));
    actions.put(Verb.HEAL, scene -> heal());
    actions.put(Verb.LOSE_ARP, scene -> world.segment().lose(scene.node(0)));
    actions.put(Verb.MISLEAD, scene -> world.nodes().forEach(node -> node.hint(scene.nodes(0))));
    actions.put(Verb.MISLEAD_ONE, scene -> scene.machine().hint(scene.nodes(1)));
  }

  /** What happens to machines, processes and disks. */
  private void processes() {
    actions.put(Verb.POWER_OFF, scene -> scene.machine().powerOff());
    actions.put(Verb.POWER_ON, scene -> scene.machine().start());
    actions.put(Verb.FREEZE, scene -> scene.machine().freeze());
    actions.put(Verb.WAKE, scene -> scene.machine().wake());
    actions.put(Verb.KILL_DAEMON, scene -> scene.machine().killDaemon());
    actions.put(Verb.START_DAEMON, scene -> scene.machine().startDaemon());
    actions.put(Verb.FREEZE_DAEMON, scene -> scene.machine().freezeDaemon(true));
    actions.put(Verb.WAKE_DAEMON, scene -> scene.machine().freezeDaemon(false));
    actions.put(Verb.KILL_GUARD, scene -> scene.machine().killGuard(true));
    actions.put(
        Verb.KILL_POSTMASTER, scene -> scene.server(server -> server.killPostmaster(false)));
    actions.put(
        Verb.KILL_POSTMASTER_ONLY, scene -> scene.server(server -> server.killPostmaster(true)));
    actions.put(Verb.STOP_DAEMON, scene -> scene.machine().stopDaemon());
    actions.put(Verb.STOP_POSTGRES, scene -> scene.server(server -> new ByHand(server).stop()));
    actions.put(Verb.START_POSTGRES, scene -> scene.byHand(ByHand::start));
    actions.put(Verb.PROMOTE_BY_HAND, scene -> scene.byHand(ByHand::promote));
    actions.put(Verb.SET_CLOCK_AHEAD, scene -> scene.machine().clock().jumpWall(scene.time(1)));
    actions.put(
        Verb.SET_CLOCK_BACK, scene -> scene.machine().clock().jumpWall(scene.time(1).negated()));
    servers();
  }

  /** What a server's users and its machine ask of it. */
  private void servers() {
    actions.put(Verb.PAUSE_REPLAY, scene -> scene.byHand(hand -> hand.holdReplay(true)));
    actions.put(Verb.RESUME_REPLAY, scene -> scene.byHand(hand -> hand.holdReplay(false)));
    actions.put(
        Verb.REPLAY_AT,
        scene -> scene.server(1, server -> server.strain().replayAt(scene.number())));
    actions.put(Verb.LOAD, scene -> scene.server(server -> server.strain().load(true)));
    actions.put(Verb.END_LOAD, scene -> scene.server(server -> server.strain().load(false)));
    actions.put(Verb.TAKE_CONNECTIONS, scene -> scene.byHand(hand -> hand.crowd(true)));
    actions.put(Verb.FREE_CONNECTIONS, scene -> scene.byHand(hand -> hand.crowd(false)));
    actions.put(Verb.CANCEL_COMMITS, scene -> scene.byHand(ByHand::cancelCommits));
    actions.put(Verb.REMOVE_OLD_WAL, scene -> scene.byHand(ByHand::dropOldWal));
    actions.put(Verb.STALL_DISK, scene -> scene.volumes(Volume::stall));
    actions.put(Verb.STALL_DATA, scene -> scene.server(server -> server.volume().stall()));
    actions.put(Verb.STALL_JOURNAL, scene -> scene.machine().disk().volume().stall());
    actions.put(Verb.FILL_DISK, scene -> scene.volumes(Volume::fill));
    actions.put(Verb.FILL_DATA, scene -> scene.server(server -> server.volume().fill()));
    actions.put(Verb.FILL_JOURNAL, scene -> scene.machine().disk().volume().fill());
    actions.put(Verb.MEND_DISK, scene -> scene.volumes(Volume::mend));
    actions.put(Verb.HANG_POSTGRES, scene -> scene.machine().freezePostgres(true));
    actions.put(Verb.WAKE_POSTGRES, scene -> scene.machine().freezePostgres(false));
    actions.put(Verb.HANG_POSTMASTER, scene -> scene.server(server -> server.hangPostmaster(true)));
    actions.put(
        Verb.WAKE_POSTMASTER, scene -> scene.server(server -> server.hangPostmaster(false)));
  }

  /** What is lost, and what people order. */
  private void people() {
    actions.put(Verb.LOSE_JOURNAL, scene -> scene.loseJournal());
    actions.put(Verb.SET_JOURNAL_BACK, scene -> scene.setJournalBack());
    actions.put(Verb.LOSE_DATA, scene -> scene.server(Postgres::loseDisk));
    actions.put(Verb.FOREIGN_DATA, scene -> scene.byHand(ByHand::takeForeignData));
    actions.put(Verb.REJOIN, scene -> scene.rejoin());
    actions.put(
        Verb.REPLACE_MACHINE,
        scene -> scene.machine().replaceMachine("another than " + scene.node(0)));
    actions.put(Verb.SWITCHOVER, scene -> ask(switchover(Optional.empty(), false)));
    actions.put(Verb.SWITCHOVER_TO, scene -> ask(switchover(scene.target(0), false)));
    actions.put(Verb.FAILOVER_TO, scene -> ask(new Command.Failover(scene.target(0), false, BY)));
    actions.put(
        Verb.FAILOVER_ACCEPTING, scene -> ask(new Command.Failover(scene.target(0), true, BY)));
    actions.put(Verb.CONFIRM_FENCED, scene -> ask(new Command.ConfirmFenced(scene.node(0), BY)));
    actions.put(Verb.CONFIRM_GONE, scene -> ask(new Command.ConfirmVoterGone(scene.node(0), BY)));
    actions.put(Verb.PAUSE, scene -> ask(new Command.Pause(BY)));
    actions.put(Verb.RESUME, scene -> ask(new Command.Resume(BY)));
    actions.put(
        Verb.ASK_SWITCHOVER, scene -> scene.machine().ask(switchover(Optional.empty(), false)));
    actions.put(
        Verb.ASK_SWITCHOVER_TO, scene -> scene.machine().ask(switchover(scene.target(1), false)));
    actions.put(
        Verb.ASK_SWITCHOVER_AT_ONCE,
        scene -> scene.machine().ask(switchover(Optional.empty(), true)));
    actions.put(
        Verb.ASK_SWITCHOVER_TO_AT_ONCE,
        scene -> scene.machine().ask(switchover(scene.target(1), true)));
    actions.put(
        Verb.ASK_FAILOVER,
        scene -> scene.machine().ask(new Command.Failover(Optional.empty(), false, BY)));
    actions.put(
        Verb.ASK_FAILOVER_TO,
        scene -> scene.machine().ask(new Command.Failover(scene.target(1), false, BY)));
    actions.put(Verb.ASK_PAUSE, scene -> scene.machine().ask(new Command.Pause(BY)));
    actions.put(Verb.ASK_RESUME, scene -> scene.machine().ask(new Command.Resume(BY)));
    actions.put(Verb.SET_MODE, scene -> ask(scene.mode(0)));
    members();
    actions.put(Verb.ASK_MODE, scene -> scene.machine().ask(scene.mode(1)));
  }

  /** Who belongs to the database, and who votes. */
  private void members() {
    actions.put(Verb.ADD_NODE, scene -> ask(new Command.AddNode(scene.node(0), false, BY)));
    actions.put(Verb.ADD_VOTER, scene -> ask(new Command.AddNode(scene.node(0), true, BY)));
    actions.put(Verb.REMOVE_NODE, scene -> ask(new Command.RemoveNode(scene.node(0), BY)));
    actions.put(Verb.GIVE_VOTE, scene -> ask(new Command.SetVote(scene.node(0), true, BY)));
    actions.put(Verb.TAKE_VOTE, scene -> ask(new Command.SetVote(scene.node(0), false, BY)));
    actions.put(Verb.RESTART_IN_TURN, scene -> ask(task(scene, NodeTask.Kind.RESTART)));
    actions.put(Verb.COPY_ANEW, scene -> ask(task(scene, NodeTask.Kind.COPY)));
    actions.put(Verb.BEGIN_MAINTENANCE, scene -> ask(maintenance(scene.node(0), true, BY)));
    actions.put(Verb.END_MAINTENANCE, scene -> ask(maintenance(scene.node(0), false, BY)));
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

  /** With nobody to ask, an operator sees that and goes away. */
  private void ask(Command command) {
    world.leader().ifPresent(leader -> leader.ask(command));
  }

  private NodeId node(String word) {
    return new NodeId(cast.getOrDefault(word, word));
  }

  /** What stands in the places of one step. */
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

    private void loseJournal() {
      machine().powerOff();
      machine().disk().loseJournal();
    }

    private void setJournalBack() {
      machine().powerOff();
      machine().disk().setJournalBack(time(1));
    }

    /** An operator takes a node out and in again, with nothing in its data directory. */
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
