package dev.regent.agent.service.backup;

import dev.regent.agent.engine.postgres.backup.Backup;
import dev.regent.agent.engine.postgres.backup.Catalog;
import dev.regent.controller.http.backup.BackupListView;
import dev.regent.controller.http.backup.BackupsView;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.backup.RestorablePeriod;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * The backups of one repository and the periods to which they can restore, as the API shows them,
 * oldest first.
 */
record BackupListing(List<BackupListView.Item> backups, List<BackupsView.Period> periods) {
  private static final int MAX_LISTED = 1000;

  static BackupListing of(List<Catalog> earlier, Optional<Catalog> current, TimelineId timeline) {
    BackupListing listing = new BackupListing(new ArrayList<>(), new ArrayList<>());
    earlier.forEach(
        catalog -> listing.add(catalog, catalog.newestTimeline(), catalog::endedPeriods));
    current.ifPresent(catalog -> listing.add(catalog, timeline, catalog::periods));
    listing.backups.subList(0, Math.max(0, listing.backups.size() - MAX_LISTED)).clear();
    return listing;
  }

  private void add(
      Catalog catalog,
      TimelineId timeline,
      Function<TimelineId, List<RestorablePeriod>> restorable) {
    Set<Backup> usable = Set.copyOf(catalog.usableOn(timeline));
    for (Backup backup : catalog.backups()) {
      backups.add(
          new BackupListView.Item(
              backup.label(),
              BackupsView.word(backup.type()),
              backup.started().toString(),
              backup.finished().toString(),
              backup.timeline().number(),
              backup.databaseBytes(),
              backup.repositoryBytes(),
              usable.contains(backup),
              catalog.major(),
              backup.damaged()));
    }
    restorable.apply(timeline).forEach(period -> periods.add(BackupsView.Period.of(period)));
  }
}
