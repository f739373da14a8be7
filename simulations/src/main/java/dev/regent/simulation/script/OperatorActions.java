package dev.regent.simulation.script;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.NodeTask;
import dev.regent.protocol.ProfileName;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.command.Command;
import dev.regent.simulation.scenario.StepVerb;
import dev.regent.simulation.steps.DrainSteps;
import dev.regent.simulation.steps.LongStepFaults;
import dev.regent.simulation.steps.WitnessSteps;
import dev.regent.simulation.steps.ZoneSteps;
import dev.regent.simulation.world.World;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** The actions for those steps of a scenario in which an operator gives Regent a command. */
final class OperatorActions {
  private static final String BY = "the scenario";

  private final World world;
  private final Map<StepVerb, Consumer<StepArguments>> actions = new EnumMap<>(StepVerb.class);

  OperatorActions(World world) {
    this.world = world;
    roles();
    commandsAtOneNode();
    members();
    features(new RestoreServices(world));
  }

  Map<StepVerb, Consumer<StepArguments>> byVerb() {
    return actions;
  }

  /** Registers the commands about the primary that are given to the leader. */
  private void roles() {
    actions.put(StepVerb.SWITCHOVER, step -> ask(switchover(Optional.empty(), false)));
    actions.put(StepVerb.SWITCHOVER_TO, step -> ask(switchover(step.target(0), false)));
    actions.put(StepVerb.FAILOVER_TO, step -> ask(new Command.Failover(step.target(0), false, BY)));
    actions.put(
        StepVerb.FAILOVER_ACCEPTING, step -> ask(new Command.Failover(step.target(0), true, BY)));
    actions.put(StepVerb.CONFIRM_FENCED, step -> ask(new Command.ConfirmFenced(step.node(0), BY)));
    actions.put(StepVerb.CONFIRM_GONE, step -> ask(new Command.ConfirmVoterGone(step.node(0), BY)));
    actions.put(StepVerb.PAUSE, step -> ask(new Command.Pause(BY)));
    actions.put(StepVerb.RESUME, step -> ask(new Command.Resume(BY)));
  }

  /** Registers the commands that are given to a named node, and those that change a setting. */
  private void commandsAtOneNode() {
    actions.put(
        StepVerb.ASK_SWITCHOVER, step -> step.machine().ask(switchover(Optional.empty(), false)));
    actions.put(
        StepVerb.ASK_SWITCHOVER_TO, step -> step.machine().ask(switchover(step.target(1), false)));
    actions.put(
        StepVerb.ASK_SWITCHOVER_AT_ONCE,
        step -> step.machine().ask(switchover(Optional.empty(), true)));
    actions.put(
        StepVerb.ASK_SWITCHOVER_TO_AT_ONCE,
        step -> step.machine().ask(switchover(step.target(1), true)));
    actions.put(
        StepVerb.ASK_FAILOVER,
        step -> step.machine().ask(new Command.Failover(Optional.empty(), false, BY)));
    actions.put(
        StepVerb.ASK_FAILOVER_TO,
        step -> step.machine().ask(new Command.Failover(step.target(1), false, BY)));
    actions.put(StepVerb.ASK_PAUSE, step -> step.machine().ask(new Command.Pause(BY)));
    actions.put(StepVerb.ASK_RESUME, step -> step.machine().ask(new Command.Resume(BY)));
    actions.put(StepVerb.SET_PROFILE, step -> ask(profile(step)));
    actions.put(StepVerb.SET_MODE, step -> ask(mode(step, 0)));
    actions.put(StepVerb.ASK_MODE, step -> step.machine().ask(mode(step, 1)));
  }

  /** Registers the commands that change or maintain the members. */
  private void members() {
    actions.put(StepVerb.ADD_NODE, step -> ask(new Command.AddNode(step.node(0), false, BY)));
    actions.put(StepVerb.ADD_VOTER, step -> ask(new Command.AddNode(step.node(0), true, BY)));
    actions.put(StepVerb.REMOVE_NODE, step -> ask(new Command.RemoveNode(step.node(0), BY)));
    actions.put(StepVerb.GIVE_VOTE, step -> ask(new Command.SetVote(step.node(0), true, BY)));
    actions.put(StepVerb.TAKE_VOTE, step -> ask(new Command.SetVote(step.node(0), false, BY)));
    actions.put(StepVerb.DRAIN, step -> ask(DrainSteps.drain(step.node(0))));
    actions.put(StepVerb.UNDRAIN, step -> ask(DrainSteps.undrain(step.node(0))));
    actions.put(StepVerb.SET_ZONE, step -> ask(ZoneSteps.put(step.node(0), step.places().get(1))));
    actions.put(StepVerb.RESTART_IN_TURN, step -> ask(task(step, NodeTask.Kind.RESTART)));
    actions.put(StepVerb.COPY_ANEW, step -> ask(task(step, NodeTask.Kind.COPY)));
    actions.put(StepVerb.BEGIN_MAINTENANCE, step -> ask(maintenance(step.node(0), true, BY)));
    actions.put(StepVerb.END_MAINTENANCE, step -> ask(maintenance(step.node(0), false, BY)));
  }

  /** Registers the steps of backups, restores, upgrades and WAL on the witness. */
  private void features(RestoreServices services) {
    actions.put(
        StepVerb.RESTORE_ON,
        step -> world.leader().ifPresent(leader -> services.order(leader, step.node(0))));
    actions.put(StepVerb.BACK_UP, _ -> world.leader().ifPresent(services::backUp));
    actions.put(
        StepVerb.LET_STEP_TAKE,
        step -> LongStepFaults.set(world, step.places().getFirst(), step.time(1)));
    actions.put(StepVerb.ACCEPT_RESTORE, _ -> ask(new Command.AcceptRestore(Optional.empty(), BY)));
    actions.put(StepVerb.DISCARD_RESTORE, _ -> ask(new Command.DiscardRestore(BY)));
    actions.put(StepVerb.UPGRADE, _ -> UpgradeSteps.start(world));
    actions.put(StepVerb.KEEP_WAL, step -> ask(WitnessSteps.enable(step.node(0))));
    actions.put(StepVerb.STOP_KEEPING_WAL, _ -> ask(WitnessSteps.disable()));
    actions.put(StepVerb.LOSE_WAL_STORE, step -> step.machine().store().lose());
    actions.put(StepVerb.ABORT_UPGRADE, _ -> UpgradeSteps.abort(world));
    actions.put(StepVerb.UPGRADE_ONLINE, _ -> UpgradeSteps.startOnline(world));
    actions.put(StepVerb.SWITCH_VERSIONS, _ -> UpgradeSteps.switchVersions(world));
    actions.put(StepVerb.FINISH_UPGRADE, _ -> UpgradeSteps.keep(world));
  }

  private static Command task(StepArguments step, NodeTask.Kind kind) {
    return new Command.RunTask(Optional.of(step.node(0)), kind, Optional.empty(), BY);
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

  private static Command mode(StepArguments step, int place) {
    ProtectionMode mode = ProtectionMode.valueOf(step.places().get(place).toUpperCase(Locale.ROOT));
    return new Command.SetMode(Optional.of(mode), Optional.empty(), BY);
  }

  private static Command profile(StepArguments step) {
    return new Command.SetProfile(
        ProfileName.valueOf(step.places().getFirst().toUpperCase(Locale.ROOT)), BY);
  }

  /** Gives the command to the leader. If there is none, the operator gives up. */
  private void ask(Command command) {
    world.leader().ifPresent(leader -> leader.ask(command));
  }
}
