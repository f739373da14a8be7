package dev.regent.simulation.systemd;

/** Debian 13, with its PostgreSQL 17 and its pgBackRest. */
class BackupOnPostgres17Test extends BackupAndRestoreSteps {
  BackupOnPostgres17Test() {
    super("13", 17);
  }
}
