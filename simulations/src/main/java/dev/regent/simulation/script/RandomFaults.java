package dev.regent.simulation.script;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.scenario.Step;
import dev.regent.simulation.scenario.StepVerb;
import dev.regent.simulation.steps.DegradedLink;
import dev.regent.simulation.steps.LongStepFaults;
import dev.regent.simulation.steps.WitnessSteps;
import dev.regent.simulation.steps.ZoneSteps;
import dev.regent.simulation.world.World;
import dev.regent.simulation.world.base.Nanos;
import dev.regent.simulation.world.base.SplitMix;
import dev.regent.simulation.world.node.Node;
import dev.regent.simulation.world.postgres.Postgres;
import dev.regent.simulation.world.postgres.ServerLoad;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Injects a kind of fault by performing scenario steps on random targets. A fault that needs a
 * repair gets it after a random time.
 */
final class RandomFaults {
  /** The replay speeds, in megabytes per second. */
  private static final List<Integer> PACES = List.of(0, 5, 20, 50);

  private static final List<String> MODES = List.of("performance", "availability", "protection");

  private static final List<String> PROFILES = List.of("lan", "fast", "default", "relaxed");
  private static final List<StepVerb> ORDERS =
      List.of(
          StepVerb.ADD_NODE,
          StepVerb.ADD_VOTER,
          StepVerb.REMOVE_NODE,
          StepVerb.GIVE_VOTE,
          StepVerb.TAKE_VOTE,
          StepVerb.RESTART_IN_TURN,
          StepVerb.COPY_ANEW,
          StepVerb.BEGIN_MAINTENANCE,
          StepVerb.END_MAINTENANCE,
          StepVerb.END_MAINTENANCE);

  private final World world;
  private final SplitMix random;
  private final Director director;
  private final List<Step> steps = new ArrayList<>();
  private boolean over;
  private boolean journalLost;

  RandomFaults(World world, SplitMix random) {
    this.world = world;
    this.random = random;
    this.director = new Director(world, new TreeMap<>());
  }

  List<Step> steps() {
    return List.copyOf(steps);
  }

  /** Ends the period of faults. Repairs that are still scheduled are dropped. */
  void end() {
    over = true;
  }

  boolean isOver() {
    return over;
  }

  void strike(FaultKind fault) {
    Node node = random.oneOf(world.nodes());
    if (!node.isFrozen()) {
      world.sim().trace().news("chaos", fault.name(), node.id());
      strike(fault, node);
    }
  }

  private void strike(FaultKind fault, Node node) {
    switch (fault) {
      case ISOLATE -> others(node).forEach(other -> cutBoth(node.id(), other));
      case CUT_PAIR -> cutBoth(node.id(), random.oneOf(others(node)));
      case CUT_ONE_WAY -> cutForAWhile(node.id(), random.oneOf(others(node)));
      case BAD_LINKS -> loseAndDuplicate();
      case LATE_MESSAGES -> degrade(link -> link.percent(StepVerb.LATE, 10));
      case SLOW_LINKS -> degrade(DegradedLink::slow);
      case FREEZE_NODE -> untilHealed(node, StepVerb.FREEZE, StepVerb.WAKE);
      case FREEZE_DAEMON -> untilHealed(node, StepVerb.FREEZE_DAEMON, StepVerb.WAKE_DAEMON);
      case FREEZE_POSTGRES -> untilHealed(node, StepVerb.HANG_POSTGRES, StepVerb.WAKE_POSTGRES);
      case HANG_POSTMASTER -> hangPostmaster(node);
      case CUT_REPLICATION -> cutReplication();
      case POWER -> untilHealed(node, StepVerb.POWER_OFF, StepVerb.POWER_ON);
      case KILL_DAEMON -> untilHealed(node, StepVerb.KILL_DAEMON, StepVerb.START_DAEMON);
      case KILL_GUARD -> killGuard(node);
      case KILL_POSTMASTER -> node.postgres().ifPresent(_ -> killPostmaster(node));
      case WALL_CLOCK -> setClock(node);
      case WRONG_HINTS -> mislead();
      case SWITCHOVER -> switchover(node);
      case FAILOVER -> failover(node);
      case PAUSE -> untilHealed(node, StepVerb.ASK_PAUSE, StepVerb.ASK_RESUME);
      case LOSE_JOURNAL -> loseJournal(node);
      case LOAD -> load();
      case PAUSE_REPLAY -> pauseReplay(node);
      case SLOW_REPLAY -> slowReplay();
      case SET_MODE -> act(StepVerb.ASK_MODE, node.id().name(), random.oneOf(MODES));
      case SET_PROFILE -> act(StepVerb.SET_PROFILE, random.oneOf(PROFILES));
      case MEMBERS -> act(random.oneOf(ORDERS), node.id().name());
      case RESTORE -> restore();
      case WITNESS_WAL -> WitnessSteps.strike(world, random, this::act);
      case LONG_STEPS -> LongStepFaults.strike(world, random, this::act);
      case ZONE -> heal(new ZoneSteps(world, random, this::act).strike());
      case DRAIN -> untilHealed(node, StepVerb.DRAIN, StepVerb.UNDRAIN);
      case SET_ZONE -> heal(new ZoneSteps(world, random, this::act).mislabel(node.id()));
      case ROLLBACK, PROMOTE_BY_HAND, ARCHIVE, STOP -> tamper(fault, node);
      case UPGRADE -> act(random.percent(10) ? StepVerb.ABORT_UPGRADE : StepVerb.UPGRADE);
      case ONLINE_UPGRADE -> act(UpgradeSteps.nextOnlineStep(world, random.percent(15)));
    }
  }

  private void loseAndDuplicate() {
    degrade(link -> link.percent(StepVerb.LOSE, 40).percent(StepVerb.DUPLICATE, 30));
  }

  private void tamper(FaultKind fault, Node node) {
    heal(new TamperingSteps(world, random, this::act).strike(fault, node));
  }

  private void pauseReplay(Node node) {
    node.postgres()
        .ifPresent(_ -> untilHealed(node, StepVerb.PAUSE_REPLAY, StepVerb.RESUME_REPLAY));
  }

  private void restore() {
    if (random.percent(45)) {
      act(StepVerb.RESTORE_ON, random.oneOf(world.servers()).node().name());
    } else {
      act(random.percent(18) ? StepVerb.DISCARD_RESTORE : StepVerb.ACCEPT_RESTORE);
    }
  }

  private void mislead() {
    StepVerb verb = steps.size() % 2 == 0 ? StepVerb.MISLEAD_ONE : StepVerb.MISLEAD_DOWNED;
    world.nodes().forEach(each -> act(verb, each.id().name(), text(someNodes())));
  }

  private void act(StepVerb verb, String... places) {
    Step step = new Step(Duration.ofNanos(world.now()), verb, List.of(places));
    steps.add(step);
    director.perform(step);
  }

  private void untilHealed(Node node, StepVerb harm, StepVerb mend) {
    act(harm, node.id().name());
    heal(() -> act(mend, node.id().name()));
  }

  /**
   * Kills the guard, unless PostgreSQL has a hung postmaster or an orphaned backend. Those
   * processes would not quit with the guard, and nothing would end them until the next daemon
   * starts. The lease cannot protect against that; only the synchronous standbys do, by no longer
   * confirming commits (H5).
   */
  private void killGuard(Node node) {
    boolean hears =
        node.postgres().filter(own -> own.isHung() || own.orphanLife().isPresent()).isEmpty();
    if (hears) {
      untilHealed(node, StepVerb.KILL_GUARD, StepVerb.START_DAEMON);
    }
  }

  /**
   * Hangs the postmaster, but only while the guard runs. If the guard has just died, the signal
   * that ends PostgreSQL may still be pending, and a hung postmaster would ignore it and stay
   * writable.
   */
  private void hangPostmaster(Node node) {
    if (node.postgres().isPresent() && node.guard().isPresent()) {
      untilHealed(node, StepVerb.HANG_POSTMASTER, StepVerb.WAKE_POSTMASTER);
    }
  }

  private void killPostmaster(Node node) {
    boolean leavesOrphan = random.percent(50) && node.guard().isPresent();
    act(leavesOrphan ? StepVerb.KILL_POSTMASTER_ONLY : StepVerb.KILL_POSTMASTER, node.id().name());
  }

  private void setClock(Node node) {
    long by = random.between(-100_000, 100_000);
    StepVerb verb = by < 0 ? StepVerb.SET_CLOCK_BACK : StepVerb.SET_CLOCK_AHEAD;
    act(verb, node.id().name(), Math.abs(by) + "ms");
  }

  private void switchover(Node node) {
    Optional<String> target = someServer();
    boolean atOnce = random.percent(50);
    target.ifPresentOrElse(
        to ->
            act(
                atOnce ? StepVerb.ASK_SWITCHOVER_TO_AT_ONCE : StepVerb.ASK_SWITCHOVER_TO,
                node.id().name(),
                to),
        () ->
            act(
                atOnce ? StepVerb.ASK_SWITCHOVER_AT_ONCE : StepVerb.ASK_SWITCHOVER,
                node.id().name()));
  }

  private void failover(Node node) {
    someServer()
        .ifPresentOrElse(
            to -> act(StepVerb.ASK_FAILOVER_TO, node.id().name(), to),
            () -> act(StepVerb.ASK_FAILOVER, node.id().name()));
  }

  private void cutReplication() {
    String from = random.oneOf(world.servers()).node().name();
    String to = random.oneOf(world.servers()).node().name();
    act(StepVerb.CUT_REPLICATION, from, to);
    heal(() -> act(StepVerb.RECONNECT_REPLICATION, from, to));
  }

  /**
   * Deletes a voter's journal, or rolls it back. This happens only after the cluster has formed,
   * and only once in a run, because a second loss may be unrecoverable.
   */
  private void loseJournal(Node node) {
    boolean formed =
        world.nodes().stream()
            .filter(each -> !world.settings().spares().contains(each.id()))
            .allMatch(each -> each.disk().recovered().isFormed());
    if (!journalLost && formed) {
      journalLost = true;
      long seconds = world.settings().seed() % 40;
      if (seconds % 2 == 0) {
        untilHealed(node, StepVerb.LOSE_JOURNAL, StepVerb.POWER_ON);
      } else {
        act(StepVerb.SET_JOURNAL_BACK, node.id().name(), seconds + "s");
        heal(() -> act(StepVerb.POWER_ON, node.id().name()));
      }
    }
  }

  /** Starts a bulk load on the current primary. The load does not follow a failover. */
  private void load() {
    Postgres server =
        world.servers().stream()
            .filter(Postgres::isOpenPrimary)
            .findFirst()
            .orElseGet(() -> random.oneOf(world.servers()));
    untilHealed(world.node(server.node()), StepVerb.LOAD, StepVerb.END_LOAD);
  }

  private void slowReplay() {
    String server = random.oneOf(world.servers()).node().name();
    act(StepVerb.REPLAY_AT, String.valueOf(random.oneOf(PACES)), server);
    heal(() -> act(StepVerb.REPLAY_AT, String.valueOf(ServerLoad.USUAL_REPLAY), server));
  }

  private List<NodeId> others(Node node) {
    return world.nodes().stream().filter(each -> !each.equals(node)).map(Node::id).toList();
  }

  private List<NodeId> someNodes() {
    return world.nodes().stream().map(Node::id).filter(id -> random.percent(50)).toList();
  }

  private static String text(List<NodeId> nodes) {
    return nodes.isEmpty()
        ? "nobody"
        : nodes.stream().map(NodeId::name).collect(Collectors.joining("/"));
  }

  private Optional<String> someServer() {
    return random.percent(50)
        ? Optional.empty()
        : Optional.of(random.oneOf(world.servers()).node().name());
  }

  private void cutBoth(NodeId one, NodeId other) {
    cutForAWhile(one, other);
    cutForAWhile(other, one);
  }

  private void cutForAWhile(NodeId from, NodeId to) {
    act(StepVerb.CUT, from.name(), to.name());
    heal(() -> act(StepVerb.RECONNECT, from.name(), to.name()));
  }

  private void degrade(Consumer<DegradedLink> how) {
    List<DegradedLink> degraded = new ArrayList<>();
    for (Node from : world.nodes()) {
      for (NodeId to : others(from)) {
        if (random.percent(60)) {
          DegradedLink link = new DegradedLink(from.id().name(), to.name(), random, this::act);
          how.accept(link);
          degraded.add(link);
        }
      }
    }
    heal(() -> degraded.forEach(DegradedLink::restore));
  }

  private void heal(Runnable healing) {
    long time =
        random.percent(50)
            ? random.between(20 * Nanos.MILLI, 3 * Nanos.SECOND)
            : random.between(Nanos.SECOND, 20 * Nanos.SECOND);
    world
        .sim()
        .agenda()
        .after(
            time,
            () -> {
              if (!over) {
                healing.run();
              }
            });
  }
}
