package dev.regent.agent.engine.postgres.server;

import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.wal.SkippedTimelines;
import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.protocol.TimelineId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Notices and remembers that a server has run as a primary without a promotion by Regent (A2).
 *
 * <p>A server leaves recovery only when standby.signal is gone, whether through {@code pg_ctl
 * promote} or through a start after the file was deleted. Regent announces its own promotions with
 * a file, and puts standby.signal back after them. Each of the files here holds a timeline.
 */
public record ManualPromotion(Layout layout) {
  private static final String PROMOTING = ".regent_promoting";
  private static final String PROMOTED = ".regent_promoted";
  private static final String BY_HAND = ".regent_promoted_by_hand";

  /**
   * Announces a promotion by Regent. This needs no fsync, because PostgreSQL syncs the same
   * directory when it deletes standby.signal.
   */
  public void announceOwn(TimelineId timeline) throws IOException {
    var _ = files().replaceIfDifferent(file(PROMOTING), timeline + "\n");
  }

  /** Ends the announcement, when standby.signal is in place. */
  public void endOwn() throws IOException {
    if (files().exists(file(PROMOTING))) {
      files().renameUnsynced(file(PROMOTING), file(PROMOTED));
    }
  }

  /**
   * Returns the first timeline whose WAL may not be that of the ledger's primary, if the server was
   * promoted by hand. A primary that was started by hand has only added to its own timeline.
   */
  public Optional<TimelineId> from() throws IOException {
    if (files().exists(file(BY_HAND))) {
      return Optional.of(read(BY_HAND).orElse(TimelineId.NONE));
    }
    if (!isEvident()) {
      return Optional.empty();
    }
    TimelineId newest = new SkippedTimelines(layout, files()).newestUsed();
    return Optional.of(read(PROMOTED).equals(Optional.of(newest)) ? newest.next() : newest);
  }

  /**
   * Returns whether Regent promoted this server onto the timeline, and nobody has done so since.
   */
  public boolean isOwn(TimelineId timeline) throws IOException {
    return from().isEmpty()
        && List.of(read(PROMOTED), read(PROMOTING)).contains(Optional.of(timeline));
  }

  /** Records a manual promotion durably. Call this before standby.signal is put back. */
  void record() throws IOException {
    Optional<TimelineId> from = from();
    if (from.isPresent()) {
      var _ = files().writeIfDifferent(file(BY_HAND), from.get() + "\n");
    }
  }

  /** A base backup has no standby.signal and a primary's control file, but has not run yet. */
  private boolean isEvident() {
    return !files().isSymbolicLink(layout.standbySignal())
        && files().notExists(file(PROMOTING))
        && files().notExists(file("backup_label"))
        && !ControlFile.isStandby(layout);
  }

  /**
   * Forgets a manual promotion, because the server's WAL has become that of the ledger's primary.
   */
  public void forget() throws IOException {
    if (files().exists(file(BY_HAND))) {
      files().delete(file(BY_HAND));
    }
  }

  /** Removes the files that a new or rewound directory has received from its source. */
  void clear(Path directory) throws IOException {
    for (String name : List.of(PROMOTING, PROMOTED, BY_HAND)) {
      files().deleteUnsynced(directory.resolve(name));
    }
  }

  private Optional<TimelineId> read(String name) throws IOException {
    return files()
        .read(file(name))
        .map(String::strip)
        .filter(text -> text.matches("[0-9]{1,9}"))
        .map(text -> new TimelineId(Integer.parseInt(text)));
  }

  private Path file(String name) {
    return layout.data().resolve(name);
  }

  private PostgresFiles files() {
    return layout.files();
  }
}
