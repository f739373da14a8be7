package dev.regent.agent.engine.postgres.wal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.agent.linux.files.TestFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SkippedTimelinesTest {
  private static final String SKIPPED = "00000002.history";
  private static final String FULL = "00000003.history";
  private static final String UNUSED = "00000004.history";

  @TempDir private Path root;
  private Path wal;
  private ArchiveStatus archive;
  private SkippedTimelines skipped;

  @BeforeEach
  void skippedFullAndUnused() throws IOException {
    Layout layout = new Layout(root.resolve("data"), root.resolve("run"), TestFiles.OWN);
    wal = layout.wal();
    Files.createDirectories(wal.resolve("archive_status"));
    Files.createFile(wal.resolve(SKIPPED));
    Files.writeString(wal.resolve(FULL), "1\t0/1000000\tno recovery target specified\n");
    Files.createFile(wal.resolve(UNUSED));
    PostgresFiles files = PostgresFiles.of("root");
    archive = new ArchiveStatus(wal, files);
    skipped = new SkippedTimelines(layout, files);
  }

  @Test
  void onlyASkippedTimelineBelowAUsedOneIsOfferedToTheArchive() throws IOException {
    skipped.offer();
    assertThat(archive.isWaiting(SKIPPED)).isTrue();
    assertThat(archive.isKnown(FULL)).isFalse();
    assertThat(archive.isKnown(UNUSED)).isFalse();
  }

  @Test
  void whatIsArchivedIsNotOfferedAgain() throws IOException {
    archive.settle(SKIPPED);
    skipped.offer();
    assertThat(archive.isWaiting(SKIPPED)).isFalse();
  }

  @Test
  void anUnusedHistoryFileIsDeletedWithItsOffer() throws IOException {
    archive.offer(UNUSED);
    skipped.removeUnused();
    assertThat(wal.resolve(UNUSED)).doesNotExist();
    assertThat(archive.isKnown(UNUSED)).isFalse();
    assertThat(wal.resolve(SKIPPED)).exists();
  }

  @Test
  void anArchiveThatHasTheNumberBlocksNothing() throws IOException {
    skipped.offer();
    assertThat(skipped.isRefused(SKIPPED, 7)).isTrue();
    assertThat(archive.isWaiting(SKIPPED)).isFalse();

    skipped.offer();
    skipped.tryAgain(7);
    assertThat(archive.isWaiting(SKIPPED)).as("the archive may be out of reach").isFalse();

    skipped.tryAgain(8);
    assertThat(archive.isWaiting(SKIPPED)).as("it works").isTrue();

    assertThat(skipped.isRefused(SKIPPED, 8)).isTrue();
    assertThat(archive.isWaiting(SKIPPED)).isFalse();
    assertThat(archive.isKnown(SKIPPED)).isTrue();
  }

  @Test
  void everyOtherFileThatFailsIsAFailure() throws IOException {
    archive.offer(FULL);
    assertThat(skipped.isRefused(FULL, 7)).isFalse();
    assertThat(skipped.isRefused("000000010000000000000001", 7)).isFalse();
    assertThat(archive.isWaiting(FULL)).isTrue();
  }
}
