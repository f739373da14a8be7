package dev.regent.agent.engine.postgres.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.postgres.sql.MaintenanceDatabase;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.protocol.backup.BackupType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** pgBackRest logs in to the database postgres unless Regent names another. */
@Tag("process")
@Tag("data-health")
class BackupWithoutPostgresTest {
  @RegisterExtension final ArchivingPair pair = new ArchivingPair();

  @Test
  void takesABackupWhileThatDatabaseIsClosed() throws Exception {
    pair.start(pair.directory("repository"), "compress-type=lz4\n");
    try (SqlSession session =
        pair.live.sessions().in(pair.a.endpoint, MaintenanceDatabase.LAST_RESORT)) {
      session.run("ALTER DATABASE postgres ALLOW_CONNECTIONS false");
    }
    pair.tool.createStanza();
    pair.tool.backup(BackupType.FULL, ArchivingPair.RETENTION, _ -> {});
    assertThat(pair.tool.catalog().backups()).hasSize(1);
  }
}
