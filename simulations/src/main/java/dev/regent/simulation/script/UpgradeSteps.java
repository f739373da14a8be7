package dev.regent.simulation.script;

import dev.regent.protocol.SystemId;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.upgrade.Upgrade;
import dev.regent.protocol.upgrade.UpgradePlan;
import dev.regent.simulation.world.World;
import dev.regent.simulation.world.base.Nanos;
import java.util.Optional;

/** An operator who upgrades a simulated cluster, and the new primary that reports the end. */
public final class UpgradeSteps {
  private static final String BY = "the scenario";
  private static final int FIRST_VERSION = 13;

  private UpgradeSteps() {}

  /** Orders an upgrade to the next major version. */
  public static void start(World world) {
    int from =
        world
            .database()
            .flatMap(DatabaseState::upgrade)
            .map(UpgradeSteps::version)
            .orElse(FIRST_VERSION);
    var plan = new UpgradePlan(from, from + 1, new SystemId(Long.toString(world.now())));
    world.leader().ifPresent(leader -> leader.ask(new Command.StartUpgrade(plan, BY)));
    finishLater(world);
  }

  static void abort(World world) {
    world.leader().ifPresent(leader -> leader.ask(new Command.AbortUpgrade(BY)));
  }

  private static int version(Upgrade last) {
    return last.isCommitted() ? last.plan().to() : last.plan().from();
  }

  private static void finishLater(World world) {
    world.sim().agenda().after(4 * Nanos.SECOND, () -> finish(world));
  }

  private static void finish(World world) {
    Optional<Upgrade> running =
        world.database().flatMap(DatabaseState::upgrade).filter(Upgrade::isRunning);
    if (running.isPresent()) {
      var finish = new Command.FinishUpgrade(running.get().id(), "nothing was left to do", BY);
      world.leader().ifPresent(leader -> leader.ask(finish));
      finishLater(world);
    }
  }
}
