package dev.regent.agent.engine.postgres.layout;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.linux.files.TestFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which binaries a daemon chooses after an upgrade. */
class BinariesTest {
  private static final Path OLD = Path.of("/opt/15/bin");
  private static final Path NEW = Path.of("/opt/18/bin");

  @TempDir Path root;
  private Layout layout;

  @BeforeEach
  void rememberBothVersions() throws IOException {
    layout =
        new Layout(Files.createDirectory(root.resolve("data")), root.resolve("run"), TestFiles.OWN);
    new Binaries(OLD).remember(layout, List.of(Map.entry(18, NEW), Map.entry(15, OLD)));
  }

  @Test
  void theDataDirectorysVersionChooses() throws IOException {
    for (var version :
        Map.of("15", Optional.of(OLD), "18", Optional.of(NEW), "17", Optional.<Path>empty())
            .entrySet()) {
      Files.writeString(layout.data().resolve("PG_VERSION"), version.getKey());
      assertThat(chosenUnder(OLD)).as(version.getKey()).isEqualTo(version.getValue());
    }
  }

  @Test
  void withoutADataDirectoryTheLastVersionCounts() throws IOException {
    assertThat(chosenUnder(OLD)).contains(OLD);
  }

  @Test
  void aChangedSettingEndsTheChoice() throws IOException {
    assertThat(chosenUnder(NEW)).isEmpty();
  }

  @Test
  void aLaterUpgradeKeepsTheOlderVersionsForRestoresOnly() throws IOException {
    Path newest = Path.of("/usr/19/bin");
    Path running = Path.of("/opt/other/bin");
    new Binaries(running, Optional.of(OLD.toString())).upgradeTo(layout, 19, newest);
    Files.writeString(layout.data().resolve("PG_VERSION"), "18");

    assertThat(Binaries.remembered(layout)).containsExactly(NEW, OLD, running, newest);
    assertThat(chosenUnder(OLD)).isEmpty();
  }

  private Optional<Path> chosenUnder(Path configured) throws IOException {
    return Binaries.upgraded(TestFiles.OWN, layout.data(), Optional.of(configured.toString()));
  }
}
