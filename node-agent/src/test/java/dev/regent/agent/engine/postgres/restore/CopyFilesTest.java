package dev.regent.agent.engine.postgres.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.agent.engine.postgres.backup.Backup;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.linux.files.TestFiles;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.backup.BackupType;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CopyFilesTest {
  @Test
  void aBackupThatDoesNotFitIsRefusedBeforeAnythingIsWritten(@TempDir Path root) {
    Layout live = new Layout(root.resolve("data"), root.resolve("run"), TestFiles.OWN);
    long bytes = root.toFile().getTotalSpace();
    Backup backup =
        new Backup(
            "full",
            BackupType.FULL,
            Instant.EPOCH,
            Instant.EPOCH,
            new TimelineId(1),
            Lsn.ZERO,
            Lsn.ZERO,
            bytes,
            bytes,
            false);

    assertThatThrownBy(() -> new CopyFiles(live, "restore").requireSpace(backup, Map.of()))
        .hasMessageContainingAll("the copy needs", "in " + root, "free some space");
    assertThat(root).isEmptyDirectory();
  }
}
