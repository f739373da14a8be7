package dev.regent.controller.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import dev.regent.controller.role.Given;
import dev.regent.protocol.FormationId;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.wal.AcknowledgedPosition;
import dev.regent.protocol.wal.AcknowledgedWal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@DisplayName("A1: a voter stores how far the acknowledged WAL reaches")
class AcknowledgedWalFileTest {
  private static final FormationId LEDGER = new FormationId("f00d");

  @TempDir Path directory;

  @Test
  void theLastValueOfEachTimelineOutlastsARestart() {
    AcknowledgedWalFile file = new AcknowledgedWalFile(directory);
    AcknowledgedWal value = AcknowledgedWal.NONE;
    for (int lsn = 1; lsn <= 1_000; lsn++) {
      value = value.with(LEDGER, position(2 + lsn / 600, lsn));
      file.keep(value);
    }

    awaitStored(value);
    assertThat(value.positions()).containsExactly(position(3, 1_000), position(2, 599));
  }

  @Test
  void aDamagedLineIsSkippedAndNoPositionGoesBack() throws IOException {
    String text = "f00d\ntoken=2.9 system=%s timeline=2 lsn=0/2BC sync\n".formatted(Given.SYSTEM);
    Files.writeString(directory.resolve("acknowledged-wal"), text + "tok\0\0\n");
    AcknowledgedWalFile file = new AcknowledgedWalFile(directory);

    assertThat(file.read().positions()).containsExactly(position(2, 700));
    assertThat(file.read().with(LEDGER, position(2, 699))).isEqualTo(file.read());
  }

  @Test
  void positionsOfAnotherLedgerAreDropped() {
    AcknowledgedWal old = AcknowledgedWal.NONE.with(new FormationId("dead"), position(9, 900));

    assertThat(old.newest(LEDGER)).isEmpty();
    assertThat(old.with(LEDGER, position(2, 1)).positions()).containsExactly(position(2, 1));
  }

  @Test
  void onlyTheNewestTimelinesAreKept() {
    AcknowledgedWal value = AcknowledgedWal.NONE;
    for (int timeline = 1; timeline <= 100; timeline++) {
      value = value.with(LEDGER, position(timeline, timeline));
    }
    new AcknowledgedWalFile(directory).keep(value);

    awaitStored(value);
    assertThat(value.positions()).hasSize(AcknowledgedWal.TIMELINES).startsWith(position(100, 100));
  }

  private void awaitStored(AcknowledgedWal value) {
    assertTimeoutPreemptively(
        Duration.ofSeconds(30),
        () -> {
          while (!new AcknowledgedWalFile(directory).read().equals(value)
              && !Thread.interrupted()) {
            LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
          }
        });
  }

  private static AcknowledgedPosition position(int timeline, long lsn) {
    return new AcknowledgedPosition(
        Given.T1, Given.SYSTEM, Given.at(new TimelineId(timeline), lsn), true);
  }
}
