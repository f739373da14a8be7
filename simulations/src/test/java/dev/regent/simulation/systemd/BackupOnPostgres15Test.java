package dev.regent.simulation.systemd;

/** Debian 12, with its PostgreSQL 15 and its pgBackRest. */
class BackupOnPostgres15Test extends BackupAndRestoreSteps {
  BackupOnPostgres15Test() {
    super("12", 15);
  }
}
