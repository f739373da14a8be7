package dev.regent.agent.engine.postgres.backup;

import dev.regent.protocol.Lsn;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.backup.BackupType;
import java.time.Instant;

/**
 * One backup in the repository.
 *
 * @param finished rounded up to a whole second, so that any later moment can be restored from it
 * @param stop where a restored copy becomes consistent
 * @param databaseBytes the size of a restored copy
 * @param repositoryBytes what this backup alone added to the repository
 */
public record Backup(
    String label,
    BackupType type,
    Instant started,
    Instant finished,
    TimelineId timeline,
    Lsn start,
    Lsn stop,
    long databaseBytes,
    long repositoryBytes,
    boolean damaged) {}
