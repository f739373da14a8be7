package dev.regent.agent.holder;

import dev.regent.agent.engine.Job;
import dev.regent.protocol.NodeTask;
import dev.regent.protocol.message.Instruction;
import dev.regent.protocol.report.PostgresStatus;
import java.util.Optional;

/**
 * Chooses the job for a one-time task that an operator has ordered: a restart, a reload or a
 * reinitialization.
 */
final class TaskJobs {
  private TaskJobs() {}

  /** Returns the Instruction's one-time task, unless this daemon has already completed it. */
  static Optional<NodeTask> task(AgentTurn turn) {
    return turn.order()
        .flatMap(Instruction::task)
        .filter(task -> !turn.taskDone().equals(Optional.of(task.ordered())));
  }

  /**
   * Returns whether the operator has since ordered a reinitialization in place, which deletes the
   * old data directory first. That order replaces a running reinitialization that keeps the old
   * directory.
   */
  static boolean isSuperseded(AgentTurn turn, Job.Reinitialize copy) {
    return !copy.inPlace()
        && task(turn).filter(task -> task.kind() == NodeTask.Kind.COPY_IN_PLACE).isPresent();
  }

  static Optional<Job> ofPrimary(AgentTurn turn) {
    return task(turn)
        .flatMap(task ->
            switch (task.kind()) {
              case RESTART -> Optional.of(new Job.Restart(task.ordered()));
              case RELOAD -> Optional.of(new Job.Reload(task.ordered()));
              case COPY, COPY_IN_PLACE, ARCHIVE_LAST_WAL, USE_RESTORE, UNDO_RESTORE ->
                  Optional.empty();
            });
  }

  static Optional<Job> ofStandby(AgentTurn turn, Job.Follow follow) {
    boolean runs = turn.status() == PostgresStatus.STANDBY;
    return task(turn)
        .flatMap(task ->
            switch (task.kind()) {
              case RESTART ->
                  runs ? Optional.of(new Job.Restart(task.ordered())) : Optional.empty();
              case RELOAD -> runs ? Optional.of(new Job.Reload(task.ordered())) : Optional.empty();
              case COPY, COPY_IN_PLACE ->
                  Optional.of(
                      new Job.Reinitialize(
                          task.ordered(),
                          follow,
                          source(turn, task, follow),
                          task.kind() == NodeTask.Kind.COPY_IN_PLACE));
              case ARCHIVE_LAST_WAL, USE_RESTORE, UNDO_RESTORE -> Optional.empty();
            });
  }

  /**
   * Returns the standby from which to take the base backup, if the task names a node other than the
   * primary.
   */
  private static Optional<Job.Upstream> source(AgentTurn turn, NodeTask task, Job.Follow follow) {
    return task.source().flatMap(node -> Plan.standby(turn, node, follow.upstream()));
  }
}
