package dev.regent.agent.service.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.postgres.backup.Backup;
import dev.regent.agent.engine.postgres.backup.Catalog;
import dev.regent.agent.engine.postgres.backup.WalArchive;
import dev.regent.controller.http.backup.BackupsView;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.backup.BackupType;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class BackupListingTest {
  private static final long SEGMENT = 16L << 20;
  private static final TimelineId TIMELINE = new TimelineId(1);
  private static final Instant BACKED_UP = Instant.parse("2026-03-02T02:00:00Z");
  private static final Instant PREVIOUS = Instant.parse("2026-03-02T03:00:00Z");
  private static final Instant LAST = Instant.parse("2026-03-02T04:00:00Z");

  @Test
  void onlyTheCurrentVersionsPeriodIncludesItsLastSegment() {
    BackupListing listing =
        BackupListing.of(List.of(catalog(13)), Optional.of(catalog(17)), TIMELINE);

    assertThat(listing.periods())
        .extracting(BackupsView.Period::until)
        .containsExactly(PREVIOUS.toString(), LAST.toString());
  }

  private static Catalog catalog(int major) {
    var backup =
        new Backup(
            "full",
            BackupType.FULL,
            BACKED_UP,
            BACKED_UP,
            TIMELINE,
            new Lsn(SEGMENT + 40),
            new Lsn(SEGMENT + 400),
            0,
            0,
            false);
    var segments = new WalArchive.Range(TIMELINE, 1, 9, PREVIOUS, LAST);
    return new Catalog(
        Optional.empty(),
        major,
        List.of(backup),
        new WalArchive(SEGMENT, List.of(segments), new TreeMap<>()));
  }
}
