package dev.regent.simulation.lab.scenario;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.faults.HostOperation;
import dev.regent.simulation.harness.faults.LabStep;
import dev.regent.simulation.harness.hosts.Direction;
import dev.regent.simulation.harness.hosts.Traffic;
import dev.regent.simulation.scenario.Scenario;
import dev.regent.simulation.scenario.Step;
import dev.regent.simulation.scenario.StepVerb;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** Translates the steps of a scenario into actions on real hosts. */
public final class LabSteps {
  private static final String NO_NETEM = "delayed and duplicated packets need netem";
  private static final String ONE_CLOCK = "all hosts share this machine's wall clock";
  private static final String NO_LIES = "Akka's real view of reachability cannot be falsified";
  private static final String NO_ORPHAN =
      "backends do not reliably outlive their postmaster; see the drill busy-backend";
  private static final String NO_PACE = "a real server's speed cannot be set";
  private static final String ONE_DISK = "a node's data and journal share one disk in the lab";
  private static final String ONE_MACHINE = "all hosts share this machine's machine-id";
  private static final String NO_COPY = "the lab keeps no older copies of journals or volumes";

  private static final Set<StepVerb> CHANGING =
      EnumSet.of(
          StepVerb.ADD_NODE,
          StepVerb.ADD_VOTER,
          StepVerb.REMOVE_NODE,
          StepVerb.GIVE_VOTE,
          StepVerb.TAKE_VOTE,
          StepVerb.SET_ZONE,
          StepVerb.SET_MODE,
          StepVerb.SET_PROFILE,
          StepVerb.ASK_MODE);

  private final SortedMap<String, String> cast;
  private final List<String> nodes;
  private final Map<StepVerb, Function<Words, LabStep>> actions = new EnumMap<>(StepVerb.class);

  /**
   * Creates the translation for one cluster.
   *
   * @param cast maps each role by which a scenario can name a node, such as {@code primary}, to the
   *     name of that node
   */
  LabSteps(SortedMap<String, String> cast, List<String> nodes) {
    this.cast = new TreeMap<>(cast);
    this.nodes = List.copyOf(nodes);
    network();
    machines();
    servers();
    operators();
  }

  /** Returns why a scenario cannot run in the lab, or empty if it can. */
  public static Optional<String> obstacle(Scenario scenario) {
    if (scenario.cold()) {
      return Optional.of("it begins before the cluster is formed");
    }
    LabSteps any = new LabSteps(new TreeMap<>(), List.of());
    return scenario.steps().stream()
        .map(any::of)
        .flatMap(
            action -> action instanceof LabStep.Cannot cannot ? Stream.of(cannot) : Stream.empty())
        .map(LabStep.Cannot::why)
        .findFirst();
  }

  /** Returns whether the scenario changes the cluster's nodes, voters, mode or profile. */
  static boolean changesCluster(Scenario scenario) {
    return scenario.steps().stream().map(Step::verb).anyMatch(CHANGING::contains);
  }

  /** Returns the action for a step. */
  LabStep of(Step step) {
    Function<Words, LabStep> action =
        Objects.requireNonNull(actions.get(step.verb()), step.verb().form());
    return action.apply(new Words(step.places()));
  }

  private void network() {
    actions.put(StepVerb.ISOLATE, words -> new LabStep.Cut(around(words.name(0)), Traffic.ALL));
    cut(StepVerb.CUT, StepVerb.CUT_BOTH, Traffic.ALL);
    cut(StepVerb.CUT_CONTROL, StepVerb.CUT_CONTROL_BOTH, Traffic.CONTROL);
    cut(StepVerb.CUT_REPLICATION, StepVerb.CUT_REPLICATION_BOTH, Traffic.REPLICATION);
    actions.put(StepVerb.RECONNECT, words -> new LabStep.Reconnect(words.oneWay(0), Traffic.ALL));
    actions.put(
        StepVerb.RECONNECT_REPLICATION,
        words -> new LabStep.Reconnect(words.oneWay(0), Traffic.REPLICATION));
    actions.put(StepVerb.LOSE, words -> new LabStep.Lose(words.oneWay(1), words.percent()));
    actions.put(StepVerb.LOSE_BOTH, words -> new LabStep.Lose(words.bothWays(1), words.percent()));
    cannot(
        NO_NETEM, StepVerb.DELAY, StepVerb.DELAY_BOTH, StepVerb.DUPLICATE, StepVerb.DUPLICATE_BOTH);
    cannot(NO_NETEM, StepVerb.LATE, StepVerb.LATE_BOTH);
    actions.put(StepVerb.MEND, words -> new LabStep.Mend(words.oneWay(0)));
    actions.put(StepVerb.MEND_BOTH, words -> new LabStep.Mend(words.bothWays(0)));
    actions.put(StepVerb.HEAL, _ -> new LabStep.Heal());
    actions.put(StepVerb.LOSE_ARP, words -> new LabStep.Unheard(words.name(0)));
    cannot(NO_LIES, StepVerb.MISLEAD, StepVerb.MISLEAD_ONE, StepVerb.MISLEAD_DOWNED);
  }

  private void cut(StepVerb oneWay, StepVerb bothWays, Traffic traffic) {
    actions.put(oneWay, words -> new LabStep.Cut(words.oneWay(0), traffic));
    actions.put(bothWays, words -> new LabStep.Cut(words.bothWays(0), traffic));
  }

  private void machines() {
    hurt(StepVerb.POWER_OFF, HostOperation.POWER_OFF);
    hurt(StepVerb.POWER_ON, HostOperation.POWER_ON);
    hurt(StepVerb.FREEZE, HostOperation.FREEZE);
    hurt(StepVerb.WAKE, HostOperation.WAKE);
    hurt(StepVerb.KILL_DAEMON, HostOperation.KILL_DAEMON);
    hurt(StepVerb.START_DAEMON, HostOperation.START_DAEMON);
    hurt(StepVerb.STOP_DAEMON, HostOperation.STOP_DAEMON);
    hurt(StepVerb.FREEZE_DAEMON, HostOperation.FREEZE_DAEMON);
    hurt(StepVerb.WAKE_DAEMON, HostOperation.WAKE_DAEMON);
    hurt(StepVerb.KILL_GUARD, HostOperation.KILL_GUARD);
    hurt(StepVerb.FILL_DISK, HostOperation.FILL_DISK);
    hurt(StepVerb.STALL_DISK, HostOperation.STALL_DISK);
    hurt(StepVerb.MEND_DISK, HostOperation.MEND_DISK);
    hurt(StepVerb.LOSE_JOURNAL, HostOperation.LOSE_JOURNAL);
    hurt(StepVerb.LOSE_DATA, HostOperation.LOSE_DATA);
    hurt(StepVerb.FOREIGN_DATA, HostOperation.FOREIGN_DATA);
    hurt(StepVerb.REJOIN, HostOperation.REJOIN);
    cannot(
        ONE_DISK,
        StepVerb.STALL_DATA,
        StepVerb.STALL_JOURNAL,
        StepVerb.FILL_DATA,
        StepVerb.FILL_JOURNAL);
    cannot(ONE_CLOCK, StepVerb.SET_CLOCK_AHEAD, StepVerb.SET_CLOCK_BACK);
    cannot(ONE_MACHINE, StepVerb.REPLACE_MACHINE);
    cannot(
        NO_COPY,
        StepVerb.SET_JOURNAL_BACK,
        StepVerb.TAKE_SNAPSHOT,
        StepVerb.ROLL_BACK_DATA,
        StepVerb.ROLL_BACK_STATE);
    cannot(
        "the lab has no WAL archive",
        StepVerb.FOREIGN_TIMELINE,
        StepVerb.HANG_ARCHIVE,
        StepVerb.WAKE_ARCHIVE);
    cannot("the lab's clients write only to running clusters", StepVerb.SERVE_ALONE);
  }

  private void servers() {
    hurt(StepVerb.KILL_POSTMASTER, HostOperation.KILL_POSTMASTER);
    cannot(NO_ORPHAN, StepVerb.KILL_POSTMASTER_ONLY);
    hurt(StepVerb.STOP_POSTGRES, HostOperation.STOP_POSTGRES);
    hurt(StepVerb.START_POSTGRES, HostOperation.START_POSTGRES);
    hurt(StepVerb.HANG_POSTGRES, HostOperation.HANG_POSTGRES);
    hurt(StepVerb.WAKE_POSTGRES, HostOperation.WAKE_POSTGRES);
    hurt(StepVerb.HANG_POSTMASTER, HostOperation.HANG_POSTMASTER);
    hurt(StepVerb.WAKE_POSTMASTER, HostOperation.WAKE_POSTMASTER);
    hurt(StepVerb.PROMOTE_BY_HAND, HostOperation.PROMOTE);
    hurt(StepVerb.PAUSE_REPLAY, HostOperation.HOLD_REPLAY);
    hurt(StepVerb.RESUME_REPLAY, HostOperation.GO_ON_WITH_REPLAY);
    cannot(NO_PACE, StepVerb.REPLAY_AT, StepVerb.LET_STEP_TAKE);
    cannot(
        "the lab's witness keeps no WAL",
        StepVerb.KEEP_WAL,
        StepVerb.STOP_KEEPING_WAL,
        StepVerb.LOSE_WAL_STORE);
    cannot(
        "the lab's clusters have no backups",
        StepVerb.BACK_UP,
        StepVerb.RESTORE_ON,
        StepVerb.ACCEPT_RESTORE,
        StepVerb.DISCARD_RESTORE,
        StepVerb.UPGRADE,
        StepVerb.ABORT_UPGRADE,
        StepVerb.UPGRADE_ONLINE,
        StepVerb.SWITCH_VERSIONS,
        StepVerb.FINISH_UPGRADE);
    hurt(StepVerb.LOAD, HostOperation.LOAD);
    hurt(StepVerb.END_LOAD, HostOperation.END_LOAD);
    hurt(StepVerb.TAKE_CONNECTIONS, HostOperation.TAKE_CONNECTIONS);
    hurt(StepVerb.FREE_CONNECTIONS, HostOperation.FREE_CONNECTIONS);
    hurt(StepVerb.CANCEL_COMMITS, HostOperation.CANCEL_COMMITS);
    hurt(StepVerb.REMOVE_OLD_WAL, HostOperation.DROP_OLD_WAL);
  }

  private void hurt(StepVerb verb, HostOperation operation) {
    actions.put(verb, words -> new LabStep.Hurt(new NodeId(words.name(0)), operation));
  }

  private void cannot(String why, StepVerb... verbs) {
    Stream.of(verbs).forEach(verb -> actions.put(verb, _ -> new LabStep.Cannot(why)));
  }

  private static Map<String, Object> maintenance(Words words, boolean begins) {
    return Map.of("node", words.name(0), "maintenance", begins);
  }

  private void members() {
    actions.put(StepVerb.ADD_NODE, words -> ask("add-node", Map.of("node", words.name(0))));
    actions.put(
        StepVerb.ADD_VOTER, words -> ask("add-node", Map.of("node", words.name(0), "vote", true)));
    actions.put(StepVerb.REMOVE_NODE, words -> ask("remove-node", Map.of("node", words.name(0))));
    actions.put(StepVerb.GIVE_VOTE, words -> ask("give-vote", Map.of("node", words.name(0))));
    actions.put(StepVerb.TAKE_VOTE, words -> ask("take-vote", Map.of("node", words.name(0))));
    actions.put(
        StepVerb.SET_ZONE,
        words -> ask("set-node", Map.of("node", words.name(0), "zone", words.name(1))));
    actions.put(StepVerb.DRAIN, words -> ask("drain", Map.of("node", words.name(0))));
    actions.put(StepVerb.UNDRAIN, words -> ask("undrain", Map.of("node", words.name(0))));
    actions.put(StepVerb.RESTART_IN_TURN, words -> ask("restart", Map.of("node", words.name(0))));
    actions.put(StepVerb.COPY_ANEW, words -> ask("reinit", Map.of("node", words.name(0))));
    actions.put(StepVerb.BEGIN_MAINTENANCE, words -> ask("set-node", maintenance(words, true)));
    actions.put(StepVerb.END_MAINTENANCE, words -> ask("set-node", maintenance(words, false)));
  }

  private void operators() {
    actions.put(StepVerb.SWITCHOVER, _ -> ask("switchover", Map.of()));
    actions.put(StepVerb.SWITCHOVER_TO, words -> ask("switchover", words.target(0)));
    actions.put(StepVerb.FAILOVER_TO, words -> ask("failover", words.target(0)));
    actions.put(
        StepVerb.FAILOVER_ACCEPTING,
        words -> ask("failover", Map.of("target", words.name(0), "acceptDataLoss", true)));
    actions.put(
        StepVerb.CONFIRM_FENCED, words -> ask("confirm-fenced", Map.of("node", words.name(0))));
    actions.put(
        StepVerb.CONFIRM_GONE, words -> ask("confirm-voter-gone", Map.of("node", words.name(0))));
    actions.put(StepVerb.PAUSE, _ -> ask("pause", Map.of()));
    actions.put(StepVerb.RESUME, _ -> ask("resume", Map.of()));
    members();
    actions.put(StepVerb.SET_MODE, words -> ask("set-mode", Map.of("mode", words.name(0))));
    actions.put(
        StepVerb.SET_PROFILE, words -> ask("set-profile", Map.of("profile", words.name(0))));
    actions.put(StepVerb.ASK_MODE, words -> words.ask("set-mode", Map.of("mode", words.name(1))));
    actions.put(StepVerb.ASK_SWITCHOVER, words -> words.ask("switchover", Map.of()));
    actions.put(StepVerb.ASK_SWITCHOVER_TO, words -> words.ask("switchover", words.target(1)));
    actions.put(
        StepVerb.ASK_SWITCHOVER_AT_ONCE,
        words -> words.ask("switchover", Map.of("immediate", true)));
    actions.put(
        StepVerb.ASK_SWITCHOVER_TO_AT_ONCE,
        words -> words.ask("switchover", Map.of("target", words.name(1), "immediate", true)));
    actions.put(StepVerb.ASK_FAILOVER, words -> words.ask("failover", Map.of()));
    actions.put(StepVerb.ASK_FAILOVER_TO, words -> words.ask("failover", words.target(1)));
    actions.put(StepVerb.ASK_PAUSE, words -> words.ask("pause", Map.of()));
    actions.put(StepVerb.ASK_RESUME, words -> words.ask("resume", Map.of()));
  }

  private List<Direction> around(String node) {
    return nodes.stream()
        .filter(other -> !other.equals(node))
        .flatMap(other -> Direction.both(node, other).stream())
        .toList();
  }

  private static LabStep ask(String command, Map<String, Object> fields) {
    return new LabStep.Ask(Optional.empty(), command, fields);
  }

  /** The arguments of one step. */
  private final class Words {
    private final List<String> places;

    private Words(List<String> places) {
      this.places = places;
    }

    private String name(int place) {
      return cast.getOrDefault(places.get(place), places.get(place));
    }

    private List<Direction> oneWay(int first) {
      return List.of(new Direction(name(first), name(first + 1)));
    }

    private List<Direction> bothWays(int first) {
      return Direction.both(name(first), name(first + 1));
    }

    private int percent() {
      return Integer.parseInt(places.getFirst().replace("%", ""));
    }

    private Map<String, Object> target(int place) {
      return Map.of("target", name(place));
    }

    private LabStep ask(String command, Map<String, Object> fields) {
      return new LabStep.Ask(Optional.of(new NodeId(name(0))), command, fields);
    }
  }
}
