package dev.regent.agent.service.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.backup.BackupPlan;
import dev.regent.protocol.backup.BackupResult;
import dev.regent.protocol.backup.BackupSchedule;
import dev.regent.protocol.backup.BackupSummary;
import dev.regent.protocol.backup.BackupType;
import dev.regent.protocol.backup.RestorablePeriod;
import dev.regent.protocol.state.Backups;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The standard schedule, which began with a full backup at {@link #START}. */
class BackupSchedulerTest {
  private static final Instant START = Instant.parse("2026-03-02T02:00:00Z");
  private static final Duration HOUR = Duration.ofHours(1);
  private static final BackupPlan PLAN =
      new BackupPlan("id", "/mnt", "orders", BackupSchedule.standard(START));

  @Test
  void oneBackupIsDueEachDayAndEverySeventhIsFull() {
    assertThat(BackupScheduler.due(newest(0), day(1).minusSeconds(1))).isEmpty();
    assertThat(BackupScheduler.due(newest(0), day(1))).contains(BackupType.INCREMENTAL);
    assertThat(BackupScheduler.due(newest(5), day(6))).contains(BackupType.INCREMENTAL);
    assertThat(BackupScheduler.due(newest(6), day(7))).contains(BackupType.FULL);
  }

  @Test
  void missedBackupsAreReplacedByOne() {
    assertThat(BackupScheduler.due(newest(0), day(4).plus(HOUR))).isPresent();
    assertThat(BackupScheduler.due(newest(4), day(4).plus(HOUR))).isEmpty();
  }

  @Test
  void nothingIsOrderedTwice() {
    Backups running = newest(0).with(new Backups.Order(Revision.NONE, BackupType.FULL));

    assertThat(BackupScheduler.due(running, day(3))).isEmpty();
  }

  @Test
  void aFailedBackupIsRepeatedAfterTenMinutes() {
    Backups failed =
        newest(0).with(new BackupResult(Revision.NONE, new NodeId("a"), day(1), false, "full"));

    assertThat(BackupScheduler.due(failed, day(1).plusSeconds(599))).isEmpty();
    assertThat(BackupScheduler.due(failed, day(1).plusSeconds(600))).isPresent();
  }

  @Test
  void aGapAfterTheNewestBackupMakesAFullOneDue() {
    Backups broken = newest(0).with(summary(0, Optional.of("000000010000000000000009")));

    assertThat(BackupScheduler.due(broken, START.plus(HOUR))).contains(BackupType.FULL);
  }

  private static Backups newest(int day) {
    return Backups.of(PLAN).with(summary(day, Optional.empty()));
  }

  private static BackupSummary summary(int day, Optional<String> missing) {
    Instant finished = day(day).plusSeconds(90);
    return new BackupSummary(
        1,
        List.of(new BackupSummary.Finished(BackupType.INCREMENTAL, finished)),
        Optional.of(START.plusSeconds(90)),
        List.of(new RestorablePeriod(START, finished, missing)));
  }

  private static Instant day(int day) {
    return START.plus(Duration.ofDays(day));
  }
}
