package dev.regent.agent.tool.doctor;

import dev.regent.agent.daemon.startup.PostgresPrograms;
import dev.regent.agent.daemon.startup.Refused;
import dev.regent.agent.engine.postgres.backup.BackupFailed;
import dev.regent.agent.engine.postgres.backup.PgBackRestVersion;
import dev.regent.agent.engine.postgres.backup.RepositoryStore;
import dev.regent.config.settings.local.EngineKind;
import dev.regent.config.settings.local.LocalPostgres;
import dev.regent.config.settings.local.LocalSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Checks that pgBackRest can back up a server. A node can run without pgBackRest, so no finding
 * here is fatal.
 */
final class BackupChecks {
  private static final String ABOUT = "pgbackrest";

  private BackupChecks() {}

  /**
   * Checks the installed version of pgBackRest. Returns nothing for openGauss, for a server in a
   * container, or if PostgreSQL's version is unknown.
   */
  static Optional<Diagnosis> program(LocalSettings local, LocalPostgres postgres) {
    if (postgres.container().isPresent() || postgres.engine() != EngineKind.POSTGRESQL) {
      return Optional.empty();
    }
    try {
      String version = PostgresPrograms.version(PostgresPrograms.find(postgres), postgres.osUser());
      boolean isUsed = isUsed(local, postgres);
      return PostgresPrograms.major(version).map(it -> judge(installed(postgres), it, isUsed));
    } catch (Refused | IOException reportedByServerChecks) {
      return Optional.empty();
    }
  }

  static Diagnosis judge(Optional<PgBackRestVersion> installed, int postgres, boolean isUsed) {
    if (installed.isEmpty()) {
      return isUsed
          ? Diagnosis.look(ABOUT, "is missing, so this node cannot archive WAL; install it")
          : Diagnosis.ok(ABOUT, "is not installed; only regent backup needs it");
    }
    return installed
        .get()
        .misfit(postgres)
        .map(why -> Diagnosis.look(ABOUT, why))
        .orElse(
            Diagnosis.ok(ABOUT, "%s supports PostgreSQL %d".formatted(installed.get(), postgres)));
  }

  private static Optional<PgBackRestVersion> installed(LocalPostgres postgres) {
    try {
      return Optional.of(
          PgBackRestVersion.parse(PostgresPrograms.pgBackRestVersion(postgres.osUser())));
    } catch (IOException | BackupFailed missing) {
      return Optional.empty();
    }
  }

  /** Returns whether this server has managed backups. */
  static boolean isUsed(LocalSettings local, LocalPostgres postgres) {
    Path stateDirectory = Path.of(local.stateDirectory(), postgres.database().name());
    try {
      return new RepositoryStore(stateDirectory).current().isPresent();
    } catch (BackupFailed unreadable) {
      return false;
    }
  }
}
