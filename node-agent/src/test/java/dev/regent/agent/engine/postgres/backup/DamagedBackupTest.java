package dev.regent.agent.engine.postgres.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.agent.engine.postgres.KeptFiles;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.backup.BackupType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Q6 and F8 with the real pgBackRest. */
@Tag("process")
@Tag("data-health")
class DamagedBackupTest {
  private static final TimelineId TIMELINE = new TimelineId(2);

  @RegisterExtension final ArchivingPair pair = new ArchivingPair();

  @Test
  void theLastCleanBackupIsPreferredAndExpiresOnlyAfterANewerOne() throws Exception {
    pair.start(pair.directory("repository"), "compress-type=lz4\n");
    // This lets a backup expire without waiting for a day.
    Path config = Path.of(pair.tool.command("info").get(1).replace("--config=", ""));
    Files.writeString(config, "repo1-retention-diff=1\n", StandardOpenOption.APPEND);
    pair.run("CREATE TABLE public.old AS SELECT 1; CHECKPOINT");
    Path file =
        pair.live
            .layout()
            .data()
            .resolve(pair.a.query("SELECT pg_relation_filepath('public.old')"));
    backUp(BackupType.FULL);
    Catalog before = backUp(BackupType.DIFFERENTIAL);
    flipByte(file);
    backUp(BackupType.DIFFERENTIAL);
    Catalog after = backUp(BackupType.INCREMENTAL);
    Backup clean = before.backups().getLast();
    assertThat(after.backups()).map(Backup::damaged).containsExactly(false, false, true, true);
    assertThatThrownBy(() -> after.addedSince(before, TIMELINE))
        .hasMessageContaining("damaged pages");
    assertThat(after.summary(TIMELINE).newest()).contains(clean.finished());
    assertThat(after.backupFor(TIMELINE, after.backups().getLast().finished())).isEqualTo(clean);

    flipByte(file);
    assertThat(backUp(BackupType.DIFFERENTIAL).backups())
        .doesNotContain(clean)
        .map(Backup::damaged)
        .containsExactly(false, false);

    discardingWalLeavesAGap();
  }

  @Test
  void encryptedPagesAreNotDamage() throws Exception {
    pair.start(pair.directory("repository"), "compress-type=lz4\n");
    pair.run("CREATE TABLE public.secret AS SELECT 1; CHECKPOINT");
    Path data = pair.live.layout().data();
    byte[] encrypted = new byte[8192];
    new Random(1).nextBytes(encrypted);
    Files.write(
        data.resolve(pair.a.query("SELECT pg_relation_filepath('public.secret')")), encrypted);
    pair.live.files().makeDirectory(data.resolve("pg_tde"));

    assertThat(backUp(BackupType.FULL).backups()).map(Backup::damaged).containsExactly(false);
  }

  private void discardingWalLeavesAGap() throws Exception {
    String discarded = pair.backlog(1).getFirst();
    KeptFiles kept = pair.a.engine.keptFiles();
    assertThat(kept.sizes()).containsOnlyKeys(KeptFiles.UNARCHIVED_WAL);
    kept.delete(KeptFiles.UNARCHIVED_WAL);
    assertThat(kept.sizes()).isEmpty();
    pair.resumeArchiving();
    pair.run("CREATE TABLE public.later ()");
    pair.flush();
    assertThat(pair.tool.catalog().summary(TIMELINE).gaps()).containsExactly(discarded);
  }

  private static void flipByte(Path file) throws IOException {
    byte[] page = Files.readAllBytes(file);
    page[4000] ^= 1;
    Files.write(file, page);
  }

  private Catalog backUp(BackupType type) throws BackupFailed {
    pair.tool.backup(type, ArchivingPair.RETENTION, _ -> {});
    return pair.tool.catalog();
  }
}
