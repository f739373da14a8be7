package dev.regent.agent.postgres.archive;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.os.PostgresFiles;
import dev.regent.agent.postgres.wal.ArchiveStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MissedSegmentsTest {
  private static final String NEWEST = "000000020000000000000009";
  private static final String BEFORE = "000000020000000000000008";
  private static final String OLDEST = "000000020000000000000007";

  @TempDir private Path wal;
  private ArchiveStatus archive;
  private MissedSegments missed;

  @BeforeEach
  void threeThatAStandbyReceived() throws IOException {
    Files.createDirectory(wal.resolve("archive_status"));
    archive = new ArchiveStatus(wal, PostgresFiles.of("root"));
    for (String segment : List.of(NEWEST, BEFORE, OLDEST)) {
      archive.settle(segment);
    }
    missed = new MissedSegments(archive);
    missed.begin(List.of(NEWEST, BEFORE, OLDEST));
  }

  @Test
  void theNewestGoesFirstAndOneThatIsTakenLetsTheNextGo() throws IOException {
    missed.goOn(5, Optional.empty());
    assertThat(archive.waitingSegments()).containsExactly(NEWEST);

    archive.settle(NEWEST);
    missed.goOn(6, Optional.empty());
    assertThat(archive.waitingSegments()).containsExactly(BEFORE);

    archive.settle(BEFORE);
    missed.goOn(7, Optional.empty());
    archive.settle(OLDEST);
    missed.goOn(8, Optional.empty());
    assertThat(missed.isAtWork()).isFalse();
  }

  @Test
  void oneThatAWorkingArchiveRefusesTwiceEndsIt() throws IOException {
    missed.goOn(5, Optional.empty());
    refuse(5);
    assertThat(archive.waitingSegments()).as("the way is free for others").isEmpty();

    assertThat(missed.goOn(5, Optional.of(NEWEST))).isTrue();
    assertThat(archive.waitingSegments()).as("the archive may be out of reach").isEmpty();

    missed.goOn(6, Optional.empty());
    assertThat(archive.waitingSegments()).containsExactly(NEWEST);
    refuse(6);
    assertThat(archive.waitingSegments()).isEmpty();
    assertThat(missed.isAtWork()).isFalse();
  }

  @Test
  void anotherFileThatFailsIsAFailure() throws IOException {
    missed.goOn(5, Optional.empty());
    for (int look = 0; look < 5; look++) {
      assertThat(missed.goOn(5, Optional.of("000000030000000000000001"))).isFalse();
    }
    assertThat(archive.waitingSegments()).containsExactly(NEWEST);
  }

  private void refuse(long archived) throws IOException {
    assertThat(missed.goOn(archived, Optional.of(NEWEST))).isTrue();
    assertThat(archive.waitingSegments()).as("once may be chance").containsExactly(NEWEST);
    assertThat(missed.goOn(archived, Optional.of(NEWEST))).isTrue();
  }
}
