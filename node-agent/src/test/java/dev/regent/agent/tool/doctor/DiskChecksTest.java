package dev.regent.agent.tool.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class DiskChecksTest {
  private static final long USED = 65L << 30;

  @Test
  void saysWhichWayANewCopyWouldTakeAndHowLong() {
    assertThat(room(USED, false)).contains("65.0 GB", "about 12", "beside it");
    assertThat(room(USED - 1, false)).contains("--in-place").doesNotContain("backups");
    assertThat(room(USED - 1, true)).contains("repaired in place from the backups");
  }

  private static String room(long spare, boolean hasBackups) {
    return DiskChecks.room(Path.of("/data"), USED, spare, hasBackups).toString();
  }
}
