package dev.regent.simulation.script;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.SystemId;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.command.MajorUpgradeCommand;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.upgrade.Upgrade;
import dev.regent.protocol.upgrade.UpgradePlan;
import dev.regent.simulation.scenario.StepVerb;
import dev.regent.simulation.world.World;
import dev.regent.simulation.world.base.Nanos;
import dev.regent.simulation.world.node.Node;
import dev.regent.simulation.world.postgres.Postgres;
import java.util.List;
import java.util.Optional;

/**
 * The commands of an operator who upgrades a simulated cluster. This class also sends the progress
 * reports that the primary's daemon would send.
 */
public final class UpgradeSteps {
  private static final String BY = "the scenario";
  private static final int FIRST_VERSION = 13;

  private UpgradeSteps() {}

  /** Orders an upgrade to the next major version. */
  public static void start(World world) {
    ask(world, new MajorUpgradeCommand.StartUpgrade(nextPlan(world), BY));
    reportLater(world);
  }

  /** Orders an online upgrade to the next major version. */
  public static void startOnline(World world) {
    ask(world, new MajorUpgradeCommand.StartOnlineUpgrade(nextPlan(world), BY));
    reportLater(world);
  }

  /** Orders an online upgrade to switch to the version that is not serving. */
  public static void switchVersions(World world) {
    running(world)
        .ifPresent(upgrade -> {
          Optional.of(world.node(upgrade.source()))
              .flatMap(Node::postgres)
              .ifPresent(source -> source.upgrade().copiesAreOn(dataNodes(world)));
          ask(world, new MajorUpgradeCommand.SwitchUpgrade(upgrade.inactiveVersion(), BY));
        });
  }

  private static List<NodeId> dataNodes(World world) {
    Optional<DatabaseState> state = world.database().filter(known -> known.members().isPresent());
    return state
        .map(known ->
            world.servers().stream()
                .map(Postgres::node)
                .filter(node -> known.member(node).isPresent())
                .toList())
        .orElse(world.settings().dataNodes());
  }

  /** Ends an online upgrade on the new version. */
  public static void keep(World world) {
    ask(world, new MajorUpgradeCommand.KeepUpgrade(BY));
  }

  /**
   * Returns an operator's next step in an online upgrade: to start one if none is running, and
   * otherwise to switch versions or, if {@code ends} is set, to end it.
   */
  static StepVerb nextOnlineStep(World world, boolean ends) {
    return running(world)
        .map(upgrade -> upgrade.isCommitted() ? StepVerb.FINISH_UPGRADE : StepVerb.ABORT_UPGRADE)
        .map(end -> ends ? end : StepVerb.SWITCH_VERSIONS)
        .orElse(StepVerb.UPGRADE_ONLINE);
  }

  private static UpgradePlan nextPlan(World world) {
    int from =
        world
            .database()
            .flatMap(DatabaseState::upgrade)
            .map(Upgrade::activeVersion)
            .orElse(FIRST_VERSION);
    return new UpgradePlan(from, from + 1, new SystemId(Long.toString(world.now())));
  }

  static void abort(World world) {
    ask(world, new MajorUpgradeCommand.AbortUpgrade(BY));
  }

  private static void ask(World world, Command command) {
    world.leader().ifPresent(leader -> leader.ask(command));
  }

  private static Optional<Upgrade> running(World world) {
    return world.database().flatMap(DatabaseState::upgrade).filter(Upgrade::isRunning);
  }

  private static void reportLater(World world) {
    world.sim().agenda().after(4 * Nanos.SECOND, () -> report(world));
  }

  private static void report(World world) {
    running(world)
        .ifPresent(upgrade -> {
          if (upgrade.stage() == Upgrade.Stage.SYNCHRONIZING) {
            ask(
                world,
                new MajorUpgradeCommand.ReportUpgrade(upgrade.since(), Optional.empty(), BY));
          } else if (upgrade.stage() == Upgrade.Stage.FINISHING) {
            ask(
                world,
                new MajorUpgradeCommand.FinishUpgrade(upgrade.id(), "nothing was left to do", BY));
          }
          reportLater(world);
        });
  }

  /** Runs one event at a time until the upgrade has reached the given stage. */
  public static void stepUntil(Cluster cluster, Upgrade.Stage stage) {
    long end = cluster.world().now() + 60 * Nanos.SECOND;
    while (cluster.state().upgradeIn(stage).isEmpty()) {
      if (!cluster.world().step(end)) {
        throw new AssertionError(
            "the upgrade does not reach %s: %s".formatted(stage, cluster.state()));
      }
    }
  }
}
