package dev.regent.agent.engine.postgres.recovery;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.server.SettingsFiles;
import dev.regent.agent.linux.process.Failure;
import dev.regent.protocol.report.ProblemCode;
import dev.regent.protocol.report.WarningCode;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Recognizes a data directory that was restored for point-in-time recovery. Every start by Regent
 * replays all WAL (H1), which would repeat the mistake that the restore is meant to undo.
 *
 * <p>A target without {@code recovery.signal} is left over from an earlier restore and is ignored.
 */
public record RecoveryTarget(ServerContext server) {
  private static final Set<String> TARGETS =
      Set.of(
          "recovery_target",
          "recovery_target_lsn",
          "recovery_target_name",
          "recovery_target_time",
          "recovery_target_timeline",
          "recovery_target_xid");

  /** Fails the job, before it changes anything, if the data directory has a recovery target. */
  public void requireNone() throws JobFailed, IOException {
    Optional<String> refusal = refusal();
    if (refusal.isPresent()) {
      throw JobFailed.stop(ProblemCode.RECOVERY_TARGET, refusal.get());
    }
  }

  /**
   * Updates the warning about a recovery target. While the cluster is paused, no job runs and
   * {@link #requireNone} is not called. The leader refuses to end the pause while a node reports
   * this warning.
   *
   * @return whether the directory has a {@code recovery.signal}
   */
  public boolean report() {
    boolean hasSignal = hasSignal();
    Optional<String> message;
    try {
      message = hasSignal ? refusal() : Optional.empty();
    } catch (IOException unreadable) {
      message =
          Optional.of(
              "recovery.signal exists, but Regent cannot read the recovery target: "
                  + Failure.describe(unreadable));
    }
    server.warnings().set(WarningCode.RECOVERY_TARGET, message);
    return hasSignal;
  }

  private boolean hasSignal() {
    return server.files().exists(Layout.recoverySignal(server.layout().data()));
  }

  private Optional<String> refusal() throws IOException {
    Layout layout = server.layout();
    if (!hasSignal()) {
      return Optional.empty();
    }
    Map<String, String> targets = SettingsFiles.values(layout, TARGETS);
    targets.remove("recovery_target_timeline", "latest");
    targets.values().removeIf(String::isEmpty);
    return targets.keySet().stream()
        .findFirst()
        .map(target ->
            ("%s was restored with %s, and Regent would replay past that target; use regent"
                    + " restore for point-in-time recovery, or delete its"
                    + " recovery.signal to replay all WAL")
                .formatted(layout.data(), target));
  }
}
