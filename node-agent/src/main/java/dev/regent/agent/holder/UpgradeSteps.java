package dev.regent.agent.holder;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.Job.UpgradeStep.Kind;
import dev.regent.protocol.message.Desired;
import dev.regent.protocol.message.Instruction;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.upgrade.Upgrade;
import java.util.Optional;

/**
 * Chooses this node's part in a major-version upgrade of PostgreSQL, according to the stage of the
 * upgrade that the node's Instruction names (U1 to U4, U8).
 */
final class UpgradeSteps {
  private UpgradeSteps() {}

  static Optional<Job> next(AgentTurn turn) {
    return turn.order()
        .flatMap(Instruction::upgrade)
        .flatMap(upgrade -> kind(turn, upgrade).map(kind -> new Job.UpgradeStep(kind, upgrade)));
  }

  private static Optional<Kind> kind(AgentTurn turn, Upgrade upgrade) {
    Desired desired = turn.desired().orElseThrow();
    boolean isDone = turn.taskDone().equals(Optional.of(upgrade.since()));
    boolean isDue =
        !isDone && (desired instanceof Desired.Stand || desired instanceof Desired.Yield);
    boolean isSource = upgrade.source().equals(turn.session().node());
    return switch (upgrade.stage()) {
      case STOPPING ->
          Optional.of(Kind.INVENTORY).filter(_ -> !isDone && isAboutToStop(turn, desired));
      case CONVERTING -> Optional.of(isSource ? Kind.CONVERT : Kind.FLUSH).filter(_ -> isDue);
      case LINKING -> Optional.of(Kind.LINK).filter(_ -> isDue);
      case SYNCHRONIZING, REPLICATING, SWITCHING, FINISHING, COMPLETED, ABORTED ->
          Optional.of(Kind.SWITCH)
              .filter(_ -> upgrade.mayHaveSwitched())
              .filter(_ -> !(desired instanceof Desired.Rest || desired instanceof Desired.Retire))
              // SWITCH replaces the old data directory with the new one. It also runs if there is
              // no data directory, as after a crash between its two renames.
              .filter(_ ->
                  hasOldDirectory(turn, upgrade)
                      || (turn.status() == PostgresStatus.ABSENT && !isDone));
    };
  }

  private static boolean isAboutToStop(AgentTurn turn, Desired desired) {
    return desired instanceof Desired.HandOff
        && turn.status() == PostgresStatus.PRIMARY
        && turn.facts().problem().isEmpty();
  }

  private static boolean hasOldDirectory(AgentTurn turn, Upgrade upgrade) {
    return turn.facts()
        .observed()
        .flatMap(seen -> seen.postgres().systemId())
        .filter(upgrade::hasReplaced)
        .isPresent();
  }

  /**
   * Returns whether a running step may continue. Any change of the upgrade, such as an abort,
   * cancels it, unless the step is the replacement of the data directory.
   */
  static boolean isStillWanted(AgentTurn turn, Job.UpgradeStep step) {
    return step.kind() == Kind.SWITCH
        || turn.order().flatMap(Instruction::upgrade).equals(Optional.of(step.upgrade()));
  }
}
