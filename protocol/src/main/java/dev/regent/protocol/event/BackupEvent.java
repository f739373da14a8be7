package dev.regent.protocol.event;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.backup.BackupPlan;
import dev.regent.protocol.backup.BackupResult;
import dev.regent.protocol.backup.BackupSummary;
import dev.regent.protocol.backup.BackupType;
import dev.regent.protocol.restore.RestoreTests;
import java.time.Duration;

/** Records the plan, the orders and the results of backups and restore tests. */
@JsonSubTypes({
  @JsonSubTypes.Type(value = BackupEvent.BackupsConfigured.class, name = "backups-configured"),
  @JsonSubTypes.Type(value = BackupEvent.BackupOrdered.class, name = "backup-ordered"),
  @JsonSubTypes.Type(value = BackupEvent.BackupEnded.class, name = "backup-ended"),
  @JsonSubTypes.Type(value = BackupEvent.RepositoryRead.class, name = "repository-read"),
  @JsonSubTypes.Type(value = BackupEvent.RestoreTestsScheduled.class, name = "tests-scheduled"),
  @JsonSubTypes.Type(value = BackupEvent.RestoreTestOrdered.class, name = "test-ordered"),
  @JsonSubTypes.Type(value = BackupEvent.RestoreTestEnded.class, name = "test-ended")
})
public sealed interface BackupEvent extends ServiceEvent {
  /** An administrator set the repository and the schedule. */
  record BackupsConfigured(BackupPlan plan, String by) implements BackupEvent {}

  /** An operator or the schedule ordered a backup. */
  record BackupOrdered(BackupType type, String by) implements BackupEvent {}

  /** The ordered backup succeeded or failed. */
  record BackupEnded(BackupResult result) implements BackupEvent {}

  /**
   * The primary found that the backups in the repository, or the gaps in its WAL archive, have
   * changed.
   */
  record RepositoryRead(BackupSummary summary, String by) implements BackupEvent {}

  /** An event about restore tests. */
  sealed interface OfRestoreTests extends BackupEvent {}

  /** An administrator set the time between restore tests; zero turns the schedule off. */
  record RestoreTestsScheduled(Duration every, String by) implements OfRestoreTests {}

  /** An operator or the schedule ordered a restore test, which this standby is to run. */
  record RestoreTestOrdered(NodeId node, String by) implements OfRestoreTests {}

  /** The ordered restore test passed or failed. */
  record RestoreTestEnded(RestoreTests.Result result) implements OfRestoreTests {}
}
