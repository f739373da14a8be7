package dev.regent.agent.engine.postgres.upgrade.online;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.linux.files.TestFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("D1: a version that has served is kept whole")
class KeptVersionTest {
  private static final String TABLE = "PG_17_202406281/5/16400";
  private static final String SEGMENT = "000000010000000000000002";

  @TempDir Path root;

  @ParameterizedTest
  @ValueSource(strings = {"", ".regent_version_17"})
  void itsTablespacesAndWalLeaveThePlacesOfALaterUpgrade(String suffix) throws IOException {
    Path copy = copyWithLocations(suffix);
    setAside(copy);
    assertKeptWhole();
    assertThat(root.resolve("space.regent_version_17")).doesNotExist();
    assertThat(root.resolve("wal.regent_version_17")).doesNotExist();
    assertThat(root.resolve("space/PG_15_202209061/5/16400")).hasContent("live");
    assertThat(root.resolve("space/" + TABLE)).doesNotExist();
  }

  @Test
  void anOperatorsFileInATablespaceLocationStays() throws IOException {
    Path copy = copyWithLocations("");
    Path dump = write(root.resolve("space/20260101.dump"), "mine");
    setAside(copy);
    assertThat(dump).hasContent("mine");
  }

  @ParameterizedTest
  @ValueSource(strings = {"20260101.dump", "deadbeef", SEGMENT + ".gz", "00000002.history.old"})
  void anOperatorsFileInTheWalDirectoryStays(String name) throws IOException {
    Path copy = copyWithLocations("");
    Path file = write(root.resolve("wal").resolve(name), "mine");

    setAside(copy);

    assertThat(file).hasContent("mine");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        SEGMENT + ".partial",
        SEGMENT + ".00000028.backup",
        "0000000A.history",
        "xlogtemp.4711",
        "RECOVERYHISTORY",
        "archive_status/" + SEGMENT + ".done"
      })
  void everyKindOfWalFileIsMoved(String name) throws IOException {
    Path copy = copyWithLocations("");
    write(root.resolve("wal").resolve(name), "");

    setAside(copy);

    assertThat(root.resolve("wal")).isEmptyDirectory();
  }

  @Test
  void anInterruptedAttemptIsCompleted() throws IOException {
    Path copy = copyWithLocations(".regent_version_17");
    Path obstacle = write(copy.resolve("pg_tblspc/16390.tmp/entry"), "");
    assertThatThrownBy(() -> setAside(copy)).isInstanceOf(IOException.class);
    TestFiles.deleteTree(obstacle.resolveSibling(".").normalize());
    setAside(copy);
    assertKeptWhole();
  }

  private void setAside(Path copy) throws IOException {
    Layout layout = new Layout(root.resolve("data"), root.resolve("run"), TestFiles.OWN);
    new KeptVersion(layout, 17).setAside(copy);
  }

  private void assertKeptWhole() {
    String[] names = root.toFile().list((_, name) -> name.startsWith("data.regent_"));
    assertThat(names).singleElement().asString().startsWith("data.regent_kept_upgrade_");
    Path kept = root.resolve(names[0]);
    assertThat(kept.resolve("pg_tblspc/16390/" + TABLE)).hasContent("rows");
    assertThat(kept.resolve("pg_wal/" + SEGMENT)).hasContent("records");
  }

  private Path copyWithLocations(String suffix) throws IOException {
    Path copy = root.resolve("data.regent_version_17");
    write(root.resolve("data/PG_VERSION"), "15");
    write(root.resolve("space/PG_15_202209061/5/16400"), "live");
    write(copy.resolve("PG_VERSION"), "17");
    write(root.resolve("space" + suffix).resolve(TABLE), "rows");
    write(root.resolve("wal" + suffix).resolve(SEGMENT), "records");
    Files.createDirectory(copy.resolve("pg_tblspc"));
    Files.createSymbolicLink(copy.resolve("pg_tblspc/16390"), root.resolve("space" + suffix));
    Files.createSymbolicLink(copy.resolve("pg_wal"), root.resolve("wal" + suffix));
    return copy;
  }

  private static Path write(Path file, String text) throws IOException {
    Files.createDirectories(file.resolveSibling(".").normalize());
    return Files.writeString(file, text);
  }
}
