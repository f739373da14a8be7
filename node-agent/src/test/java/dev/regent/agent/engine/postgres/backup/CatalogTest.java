package dev.regent.agent.engine.postgres.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.agent.engine.postgres.backup.WalArchive.Range;
import dev.regent.agent.engine.postgres.wal.TimelineHistory;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.SystemId;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.backup.BackupType;
import dev.regent.protocol.backup.RestorablePeriod;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Segment N is archived at minute N. Timeline 3 leaves timeline 1 in the middle of segment 20. */
class CatalogTest {
  private static final long SEGMENT = 16L << 20;
  private static final TimelineId ONE = new TimelineId(1);
  private static final TimelineId THREE = new TimelineId(3);
  private static final Backup FIRST = backup(ONE, 5);
  private static final Backup ABANDONED = backup(ONE, 25);
  private static final Backup SECOND = backup(THREE, 30);

  @Test
  void aPeriodContinuesAcrossAForkAndLeavesOutTheAbandonedBranch() throws BackupFailed {
    Catalog catalog = catalog(range(ONE, 1, 28), range(THREE, 20, 40));

    assertThat(catalog.backupsOn(THREE)).containsExactly(FIRST, SECOND);
    assertThat(catalog.periods(THREE)).containsExactly(period(5, 40, Optional.empty()));
    assertThat(catalog.backupFor(THREE, minute(27))).isEqualTo(FIRST);
    assertThat(catalog.backupFor(THREE, minute(30))).isEqualTo(SECOND);
    assertThat(catalog.backupFor(ONE, minute(27))).isEqualTo(ABANDONED);
    assertThat(catalog.firstMissing(THREE, FIRST)).isEmpty();
  }

  @Test
  void theOldTimelinesCopyOfTheForkSegmentDoesNotCloseAGap() {
    Catalog catalog = catalog(range(ONE, 1, 28), range(THREE, 21, 40));

    assertThat(catalog.summary(THREE).gaps()).containsExactly("000000030000000000000014");
  }

  @Test
  void aMissingSegmentEndsAPeriodAndTheNextBeginsWithABackup() {
    Catalog catalog = catalog(range(ONE, 1, 9), range(ONE, 11, 19), range(THREE, 20, 40));
    Optional<String> missing = Optional.of("00000001000000000000000A");

    assertThat(catalog.periods(THREE))
        .containsExactly(period(5, 8, missing), period(30, 40, Optional.empty()));
    assertThat(catalog.firstMissing(THREE, FIRST)).isEqualTo(missing);
    assertThatThrownBy(() -> catalog.backupFor(THREE, minute(15)))
        .hasMessageContaining("in a gap of the archive, which lacks the WAL segment 00000001")
        .hasMessageEndingWith("about " + minute(8));
    assertThatThrownBy(() -> catalog.backupFor(THREE, minute(4)))
        .hasMessageContaining("the earliest target is " + minute(5));
    assertThatThrownBy(() -> catalog.backupFor(THREE, minute(41)))
        .hasMessageContaining("after the end of the archive")
        .hasMessageEndingWith("about " + minute(39));
  }

  @Test
  void theLastSegmentOfAnEndedArchiveIsTriedButNotPromised() throws BackupFailed {
    Catalog catalog = catalog(range(ONE, 1, 19), range(THREE, 20, 20));

    assertThat(catalog.endedPeriods(THREE)).containsExactly(period(5, 19, Optional.empty()));
    assertThat(catalog.backupFor(THREE, minute(20))).isEqualTo(FIRST);
  }

  @Test
  void aSegmentThatIsStoredTwiceIsNotItsOwnPredecessor() {
    assertThat(range(ONE, 1, 9).followedBy(range(ONE, 9, 9))).isEqualTo(range(ONE, 1, 9));
  }

  @Test
  void aBackupWithoutItsOwnWalDoesNotCount() {
    Catalog catalog = catalog(range(ONE, 1, 19), range(THREE, 20, 29), range(THREE, 31, 40));

    assertThat(catalog.usableOn(THREE)).containsExactly(FIRST);
    assertThat(catalog.summary(THREE).openPeriod()).isEmpty();
    assertThat(catalog.summary(THREE).newest()).contains(minute(5));
  }

  @Test
  void nothingIsRestorableOnATimelineWithoutItsHistoryFile() {
    var archive = new WalArchive(SEGMENT, List.of(range(THREE, 20, 40)), new TreeMap<>());
    Catalog catalog = new Catalog(Optional.empty(), 17, List.of(SECOND), archive);

    assertThat(catalog.usableOn(THREE)).isEmpty();
    assertThat(catalog.periods(THREE)).isEmpty();
  }

  @Test
  void anOlderBackupDoesNotPassForTheOneThatWasJustTaken() throws BackupFailed {
    Catalog whole = catalog(range(ONE, 1, 19), range(THREE, 20, 40));
    Catalog withoutWal = catalog(range(ONE, 1, 19), range(THREE, 20, 29));
    Catalog before = new Catalog(whole.systemId(), 17, List.of(FIRST), whole.archive());

    assertThat(whole.addedSince(before, THREE)).isEqualTo(SECOND);
    assertThatThrownBy(() -> before.addedSince(before, THREE))
        .hasMessageContaining("no new backup");
    assertThatThrownBy(() -> withoutWal.addedSince(before, THREE))
        .hasMessageContaining("lacks the backup's WAL");
  }

  @Test
  void aListingIsFoldedIntoRangesOfWholeSegments() throws IOException {
    String sum = "-" + "a".repeat(40) + ".zst";
    String json =
        Stream.of(
                "0000000100000000/0000000100000000000000FE" + sum,
                "0000000100000000/0000000100000000000000FF.00000028.backup",
                "0000000100000000/0000000100000000000000FF" + sum,
                "0000000100000001/000000010000000100000000" + sum,
                "0000000100000001/000000010000000100000001.partial" + sum,
                "0000000100000001/000000010000000100000002" + sum + ".pgbackrest.tmp",
                "0000000100000001/000000010000000100000003" + sum,
                "00000003.history")
            .map("\"%s\":{\"type\":\"file\",\"size\":1,\"time\":0}"::formatted)
            .collect(Collectors.joining(",", "{\".\":{\"type\":\"path\"},", "}"));

    ArchiveListing listing =
        ArchiveListing.read(
            new ByteArrayInputStream(json.getBytes(StandardCharsets.UTF_8)), SEGMENT);

    assertThat(listing.ranges())
        .containsExactly(
            new Range(ONE, 254, 256, Instant.EPOCH, Instant.EPOCH),
            new Range(ONE, 259, 259, Instant.EPOCH, Instant.EPOCH));
    assertThat(listing.histories()).containsExactly(THREE);
  }

  @Test
  void theSegmentSizeIsDerivedFromABackup() throws BackupFailed {
    String info =
        """
        [{"db": [{"id": 1, "system-id": 7300000000000000001, "version": "17"}],
          "backup": [{"database": {"id": 1}, "archive": {"start": "000000020000000100000003"},
                      "lsn": {"start": "1/FF00028", "stop": "1/FF00100"}}]}]
        """;

    assertThat(StanzaInfo.parse(info).segmentBytes()).isEqualTo(64L << 20);
  }

  private static Catalog catalog(Range... ranges) {
    var history = new TimelineHistory(THREE, List.of(new WalPosition(ONE, lsn(20, 5000))));
    return new Catalog(
        Optional.of(new SystemId("1")),
        17,
        List.of(FIRST, ABANDONED, SECOND),
        new WalArchive(SEGMENT, List.of(ranges), new TreeMap<>(Map.of(THREE, history))));
  }

  private static Backup backup(TimelineId timeline, int segment) {
    return new Backup(
        "at-" + segment,
        BackupType.FULL,
        minute(segment - 1),
        minute(segment),
        timeline,
        lsn(segment, 40),
        lsn(segment, 400),
        0,
        0,
        false);
  }

  private static Range range(TimelineId timeline, int first, int last) {
    return new Range(
        timeline, first, last, first == last ? Instant.EPOCH : minute(last - 1), minute(last));
  }

  private static RestorablePeriod period(int from, int until, Optional<String> missing) {
    return new RestorablePeriod(minute(from), minute(until), missing);
  }

  private static Lsn lsn(int segment, int offset) {
    return new Lsn(segment * SEGMENT + offset);
  }

  private static Instant minute(int minute) {
    return Instant.EPOCH.plusSeconds(60L * minute);
  }
}
