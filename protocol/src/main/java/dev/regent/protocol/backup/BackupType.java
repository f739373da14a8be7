package dev.regent.protocol.backup;

/** Which files a backup copies. */
public enum BackupType {
  /** All files. */
  FULL,
  /** The files that changed since the last full backup. */
  DIFFERENTIAL,
  /** The files that changed since the last backup of any type. */
  INCREMENTAL
}
