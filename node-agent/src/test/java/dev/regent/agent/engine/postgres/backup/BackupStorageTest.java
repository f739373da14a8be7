package dev.regent.agent.engine.postgres.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.archive.ArchiverPause;
import dev.regent.agent.engine.postgres.restore.RestoredCopy;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.backup.BackupType;
import dev.regent.protocol.message.Remedy;
import dev.regent.protocol.restore.RestoreTarget;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Backs up and restores with the real pgBackRest that is first on the PATH. */
@Tag("process")
@Tag("backup-storage")
class BackupStorageTest {
  @RegisterExtension final ArchivingPair pair = new ArchivingPair();

  @Test
  void anAzureRepositoryIsUsable() throws Exception {
    pair.start("azure://backups/eu", pair.servers.azureOptions(pair.servers.startAzure()));
    assertUsable();
  }

  @Test
  void anSftpRepositoryIsUsable() throws Exception {
    Assumptions.assumeTrue(
        PgBackRestVersion.installed(pair.a.settings).isAtLeast(48), "pgBackRest 2.48 is needed");
    pair.start(
        "sftp://127.0.0.1" + pair.directory("remote"),
        pair.servers.sftpOptions(pair.servers.startSsh()));
    assertUsable();
  }

  private void assertUsable() throws Exception {
    var marker = new RepositoryMarker(pair.live, pair.tool, "regent-check-1");
    marker.create();
    marker.remove();
    assertThat(pair.tool.text(pair.tool.command("repo-ls", "--recurse")))
        .contains("archive/orders/archive.info")
        .doesNotContain(marker.name());
    backUp(pair.tool);
    pair.assertRestores(pair.tool.repository());
  }

  @Test
  void theSecondRepositoryAloneRestoresEverything() throws Exception {
    pair.start(
        pair.directory("first"),
        "archive-async=y\nrepo2-bundle=y\nrepo2-cipher-pass=other\nrepo2-path="
            + pair.directory("second"));
    backUp(pair.tool.each().getLast());

    assertThat(pair.tool.catalog().backups()).isEmpty();
    assertThat(pair.tool.each().getLast().catalog().backups()).hasSize(1);
    pair.assertRestores(pair.tool.repository().parts().getLast());
  }

  @Test
  void aBackupReadsTheStandbysFiles() throws Exception {
    pair.start(
        pair.directory("first"),
        "backup-standby=y\n" + pair.servers.sshOptions(pair.servers.startSsh()));
    BackupStandby standby = new BackupStandby(pair.live, pair.tool.repository());
    assertThatThrownBy(standby::options).hasMessageContaining("no standby is streaming");
    assertThat(
            new BackupStandby(pair.live, Repository.of("/mnt", "a", "backup-standby=prefer"))
                .options())
        .isEmpty();
    pair.run("CREATE TABLE public.marked AS SELECT 1");
    pair.b.follow(pair.a, Remedy.NONE);
    Path file =
        pair.a
            .settings
            .dataDirectory()
            .resolve(pair.a.query("SELECT pg_relation_filepath('public.marked')"));

    // Only the standby's file has the row meanwhile.
    byte[] page = Files.readAllBytes(file);
    Files.write(file, new byte[page.length]);
    pair.tool.backup(BackupType.FULL, ArchivingPair.RETENTION, standby.options(), _ -> {});
    Files.write(file, page);

    pair.assertRestores(pair.tool.repository());
  }

  @Test
  void onlyAPreferredStandbyIsReplacedByThePrimaryIfSshFails() throws Exception {
    Path place = pair.directory("first");
    pair.start(place, "backup-standby=prefer\ncmd-ssh=/bin/false\n");
    pair.b.follow(pair.a, Remedy.NONE);
    List<String> standby = new BackupStandby(pair.live, pair.tool.repository()).options();
    assertThat(standby).isNotEmpty();

    pair.tool.backup(BackupType.FULL, ArchivingPair.RETENTION, standby, _ -> {});
    assertThat(pair.tool.catalog().backups()).hasSize(1);

    PgBackRest strict =
        PgBackRest.inForce(
            pair.a.settings,
            Repository.of(place.toString(), "orders", "backup-standby=y\ncmd-ssh=/bin/false\n"));
    assertThatThrownBy(
            () -> strict.backup(BackupType.FULL, ArchivingPair.RETENTION, standby, _ -> {}))
        .hasMessageContaining("standby");
  }

  @Test
  void aBackupIsRestoredAlthoughTheLatestTimelineForkedBeforeIt() throws Exception {
    pair.start(pair.directory("first"), "");
    backUp(pair.tool);
    pair.tool.archivePush(
        Files.writeString(pair.a.root.resolve("00000003.history"), "1\t0/1000000\ta restore\n"));

    pair.assertRestores(pair.tool.repository());
  }

  /** For the stanza, any other system identifier is the same as a major upgrade. */
  @Test
  void theLastMomentBeforeAnUpgradeIsRestorableUntilItsRetentionEnds() throws Exception {
    Path repository = pair.directory("first");
    pair.start(repository, "");
    backUp(pair.tool);
    Instant last = pair.tool.info().backups().getLast().finished();
    TestNode.await(() -> Instant.now().isAfter(last), "the backup's last second ends");
    new ArchiverPause(pair.live).drain(new Job.StopForSwitchover(pair.a.id, TestNode.LIMIT, false));
    Path oldWal = repository.resolve("archive/orders/" + pair.tool.info().archiveId());
    PgBackRest next = PgBackRest.inForce(pair.b.settings, pair.tool.repository());
    ArchivingPair.bootstrap(pair.b, next, "stanza-upgrade");
    backUp(next);

    RestoredCopy copy =
        RestoredCopy.beside(ServerContext.withoutGuard(pair.b.settings), "old", next);
    try {
      assertThat(copy.restore(new RestoreTarget.Time(last), Optional.empty()).backup())
          .isEqualTo(next.earlierCatalogs().getFirst().backups().getFirst().label());
      assertThatThrownBy(() -> copy.promote(new TimelineId(3)))
          .hasMessageContaining("cannot replace");
    } finally {
      copy.discard();
    }

    assertASwitchBackKeeps(last);

    age(repository.resolve("backup/orders/backup.info"));
    backUp(pair.tool);
    assertThat(next.earlierCatalogs()).isEmpty();
    assertThat(oldWal).doesNotExist();
  }

  private void assertASwitchBackKeeps(Instant moment) throws Exception {
    pair.tool.upgradeStanza();
    backUp(pair.tool);
    assertThat(pair.tool.earlierCatalogs()).hasSize(2);
    RestoredCopy copy = RestoredCopy.beside(pair.live, "old", pair.tool);
    try {
      // The ledger names the timeline of the switch back, which the old part never had.
      copy.restore(new RestoreTarget.Time(moment), Optional.of(new TimelineId(4)));
      copy.promote(new TimelineId(5));
      assertThat(copy.sql().rows("SELECT 1 FROM pg_database WHERE datname = 'shop'")).hasSize(1);
    } finally {
      copy.discard();
    }
  }

  /** Dates all backups back to 2001. The file's checksum covers its sections in JSON form. */
  private static void age(Path info) throws Exception {
    String text = Files.readString(info).replaceAll("(timestamp-st\\w+\":)\\d{3}", "$1100");
    text = text.substring(0, text.lastIndexOf("[backrest]"));
    String json =
        text.strip()
            .replaceAll("(?m)^([\\w-]+)=", "\"$1\":")
            .replaceAll("(?m)^\\[(.*)]\n", "\"$1\":{")
            .replace("\n\n", "},")
            .replace('\n', ',');
    byte[] sum =
        MessageDigest.getInstance("SHA-1")
            .digest(("{" + json + "}}").getBytes(StandardCharsets.UTF_8));
    Files.writeString(
        info,
        text + "[backrest]\nbackrest-checksum=\"%s\"\n".formatted(HexFormat.of().formatHex(sum)));
  }

  private static void backUp(PgBackRest tool) throws BackupFailed {
    tool.backup(BackupType.FULL, ArchivingPair.RETENTION, _ -> {});
  }
}
