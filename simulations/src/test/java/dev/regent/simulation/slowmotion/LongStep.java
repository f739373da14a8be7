package dev.regent.simulation.slowmotion;

import java.time.Duration;

/** A step that takes minutes or hours on a large database, and the file access that slows it. */
enum LongStep {
  /** Only the WAL sender that reads the tables is slow, so the backup keeps streaming WAL. */
  BASE_BACKUP("sending backup", "/base/"),
  REWIND("pg_rewind", "/base/"),
  CRASH_RECOVERY("startup", "/pg_wal/0"),
  REPLAY("startup", "/pg_wal/0"),
  CHECKPOINT("checkpointer", "/base/"),
  FETCH("java", "/pg_wal/xlogtemp"),
  ARCHIVING("archive-push", "/pg_wal/0"),
  BACKUP("pgbackrest", "/data/base/"),
  RESTORE("pgbackrest", ".regent_restore/base/"),
  /** A standby that has fallen behind is repaired in place from the backups. */
  REPAIR("pgbackrest", "/data/base/"),
  /** An operator has the standby's data deleted and copied again. */
  IN_PLACE("sending backup", "/base/"),
  /** A node without data starts from the backups. */
  FIRST_COPY("pgbackrest", "/data/base/");

  private final String process;
  private final String path;

  LongStep(String process, String path) {
    this.process = process;
    this.path = path;
  }

  SlowFiles.Rule rule() {
    // pgBackRest reads a whole segment in a few calls.
    return new SlowFiles.Rule(Duration.ofMillis(this == ARCHIVING ? 10_000 : 200), process, path);
  }

  /** The other steps need Regent's backups, or a standby that finds its WAL in no archive. */
  boolean allowsOwnArchive() {
    return switch (this) {
      case REWIND, CRASH_RECOVERY, REPLAY, CHECKPOINT, FETCH, IN_PLACE -> true;
      case BASE_BACKUP, ARCHIVING, BACKUP, RESTORE, REPAIR, FIRST_COPY -> false;
    };
  }

  /** Returns whether the standby streams during this step, and has every acknowledged commit. */
  boolean hasStreamingStandby() {
    return switch (this) {
      case BASE_BACKUP, REWIND, CRASH_RECOVERY, FETCH, REPAIR, IN_PLACE, FIRST_COPY -> false;
      case REPLAY, CHECKPOINT, ARCHIVING, BACKUP, RESTORE -> true;
    };
  }
}
