package dev.regent.agent.engine.postgres.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.linux.files.TestFiles;
import dev.regent.protocol.backup.BackupSchedule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterRecordTest {
  @Test
  void aRecordOfRelease030Opens(@TempDir Path data) throws IOException {
    Files.writeString(
        data.resolve("regent_cluster.json"),
        """
        {"database":"orders","mode":"AVAILABILITY","highestTimeline":3,"parameters":{},"rules":[],
         "schedule":{"every":86400.0,"fullEvery":604800.0,"anchor":0.0,"retention":1209600.0}}
        """);

    ClusterRecord record = ClusterRecord.read(TestFiles.OWN, data).orElseThrow();

    assertThat(record.schedule()).isEqualTo(BackupSchedule.standard(Instant.EPOCH));
    assertThat(List.of(record.pooler(), record.profile(), record.restoreTestsEvery()))
        .allMatch(Optional::isEmpty);
  }
}
