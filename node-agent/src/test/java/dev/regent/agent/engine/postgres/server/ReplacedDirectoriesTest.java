package dev.regent.agent.engine.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.postgres.layout.Binaries;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.layout.Passwords;
import dev.regent.agent.engine.postgres.layout.PgBouncerAccess;
import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.engine.postgres.layout.RolePasswords;
import dev.regent.agent.linux.files.TestFiles;
import dev.regent.config.settings.local.CopyTransfer;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.ProtectionMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("D1: a replaced data directory is kept for the configured time")
class ReplacedDirectoriesTest {
  private static final Duration WEEK = Duration.ofDays(7);
  private static final Duration MINUTE = Duration.ofMinutes(1);

  @TempDir Path root;
  private Layout layout;
  private ReplacedDirectories copies;

  @BeforeEach
  void dataDirectory() throws IOException {
    layout = new Layout(root.resolve("data"), root.resolve("run"), TestFiles.OWN);
    Files.createDirectories(layout.data());
    Files.writeString(layout.data().resolve("PG_VERSION"), "15");
    copies = new ReplacedDirectories(layout, new DataDirectory(settings(), layout, TestFiles.OWN));
    Files.createDirectories(layout.sibling("kept").resolve("base/1"));
  }

  private PostgresSettings settings() {
    return new PostgresSettings(
        new DatabaseName("orders"),
        new NodeId("a"),
        new Endpoint("127.0.0.1", 5432),
        List.of(),
        new Binaries(Path.of("/usr/lib/postgresql/15/bin")),
        layout.data(),
        layout.run(),
        root.resolve("postgres.log"),
        "postgres",
        new Passwords(new RolePasswords("one", "two", "three")),
        ProtectionMode.AVAILABILITY,
        Duration.ofSeconds(3),
        PgBouncerAccess.NONE,
        Optional.empty(),
        Map.of(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        CopyTransfer.PLAIN);
  }

  @Test
  @DisplayName("D3: unarchived WAL is kept after its directory is deleted")
  void unarchivedWalIsSetAside() throws IOException {
    String waiting = "000000020000000000000008";
    Path wal = layout.sibling("kept").resolve("pg_wal");
    Files.createDirectories(wal.resolve("archive_status"));
    Files.writeString(wal.resolve("000000020000000000000007"), "archived");
    Files.writeString(wal.resolve(waiting), "the only copy");
    Files.createFile(wal.resolve("archive_status/" + waiting + ".ready"));

    assertThat(copies.expire(WEEK, Instant.now().plus(WEEK).plus(MINUTE))).isTrue();
    copies.delete();

    Path aside = layout.sibling("unarchived_aside");
    assertThat(layout.sibling("expired")).doesNotExist();
    assertThat(aside.toFile().list()).containsExactly(waiting);
    assertThat(aside.resolve(waiting)).hasContent("the only copy");
  }

  @Test
  @DisplayName("D1: a kept directory is deleted after its retention time, and not before")
  void aKeptDirectoryIsDeletedAfterItsRetention() throws IOException {
    assertThat(copies.expire(WEEK, Instant.now().plus(WEEK).minus(MINUTE))).isFalse();
    assertThat(layout.sibling("kept")).exists();
    assertThat(copies.expire(WEEK, Instant.now().plus(WEEK).plus(MINUTE))).isTrue();
    assertThat(layout.sibling("kept")).doesNotExist();
    copies.delete();
    assertThat(root.toFile().list()).containsExactly("data");
  }

  @Test
  @DisplayName(
      "D1, B4: a directory that a restore replaced is deleted only after the ledger has decided")
  void aRestoresDirectoryGoesOnceItIsKept() throws IOException {
    Files.move(layout.sibling("kept"), layout.sibling("kept_restore_17"));
    Files.createDirectory(layout.sibling("before_restore"));
    Instant later = Instant.now().plus(WEEK).plus(MINUTE);
    assertThat(copies.expire(WEEK, later)).isTrue();
    copies.delete();
    assertThat(copies.expire(WEEK, later)).isFalse();
    assertThat(root.toFile().list()).containsOnly("data", "data.regent_before_restore");
  }

  @Test
  @DisplayName("D1: a kept directory stays while the live one is incomplete")
  void aKeptDirectoryStaysWhileTheLiveOneIsIncomplete() throws IOException {
    Files.writeString(layout.notIntactMarker(), "copied\n");
    assertThat(copies.expire(WEEK, Instant.now().plus(WEEK.multipliedBy(2)))).isFalse();
    Files.delete(layout.notIntactMarker());
    TestFiles.deleteTree(layout.data());
    assertThat(copies.expire(WEEK, Instant.now().plus(WEEK.multipliedBy(2)))).isFalse();
    assertThat(layout.sibling("kept")).exists();
  }

  @Test
  @DisplayName("D1: of two kept directories, each is deleted after its own retention time")
  void theOlderOfTwoKeptDirectoriesIsDeletedFirst() throws IOException {
    Files.createDirectories(layout.sibling("kept_before"));
    Instant late = Instant.now().plus(WEEK).plus(MINUTE);
    assertThat(copies.expire(WEEK, late)).isTrue();
    assertThat(layout.sibling("kept")).exists();
    assertThat(copies.expire(WEEK, late)).as("the first is not deleted yet").isFalse();
    copies.delete();
    assertThat(copies.expire(WEEK, late)).isTrue();
  }

  @Test
  @DisplayName("D1: a kept version's parts on other volumes expire with it, and no others do")
  void partsOnOtherVolumesExpireWithIt() throws IOException {
    Path kept = Files.move(layout.sibling("kept"), layout.sibling("kept_upgrade_17"));
    Path wal = Files.createDirectory(root.resolve("wal.regent_kept_upgrade_17"));
    Path shared = Files.createDirectory(root.resolve("space"));
    Files.createSymbolicLink(kept.resolve("pg_wal"), wal);
    Files.createSymbolicLink(Files.createDirectory(kept.resolve("pg_tblspc")).resolve("1"), shared);
    assertThat(copies.expire(WEEK, Instant.now().plus(WEEK).plus(MINUTE))).isTrue();
    copies.delete();
    assertThat(root.toFile().list()).containsOnly("data", "space");
  }

  @ParameterizedTest
  @ValueSource(strings = {"data", "data.regent_before_restore"})
  @DisplayName("D1: a location that another data directory uses stays")
  void aSharedLocationStays(String user) throws IOException {
    Path files = linkTablespace(layout.sibling("kept"), "space.regent_1");
    linkTablespace(root.resolve(user), "space.regent_1");

    copies.deleteNow(layout.sibling("kept"));

    assertThat(files).exists();
  }

  @Test
  @DisplayName("D1: only the replaced version is deleted from a location that the operator created")
  void anOperatorsLocationLosesOnlyItsOwnVersion() throws IOException {
    Path files = linkTablespace(layout.sibling("kept"), "space");
    Files.createDirectory(files.resolveSibling("PG_16_2"));

    copies.deleteNow(layout.sibling("kept"));

    assertThat(root.resolve("space").toFile().list()).containsOnly("PG_16_2");
  }

  @Test
  @DisplayName("D1: a location that another server has used since stays")
  void aReusedLocationStays() throws IOException {
    Path files = linkTablespace(layout.sibling("kept"), "space");
    Files.setLastModifiedTime(files, FileTime.from(Instant.now().plus(WEEK)));

    assertThat(copies.expire(WEEK, Instant.now().plus(WEEK).plus(MINUTE))).isTrue();
    copies.delete();

    assertThat(files).exists();
  }

  private Path linkTablespace(Path data, String location) throws IOException {
    Files.createSymbolicLink(
        Files.createDirectories(data.resolve("pg_tblspc")).resolve("1"), root.resolve(location));
    Files.writeString(data.resolve("PG_VERSION"), "15");
    return Files.createDirectories(root.resolve(location).resolve("PG_15_1"));
  }
}
