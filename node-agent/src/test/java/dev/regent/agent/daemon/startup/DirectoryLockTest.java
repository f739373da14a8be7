package dev.regent.agent.daemon.startup;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryLockTest {
  @TempDir private Path directory;

  /** The other release knows only the lock beside the directory. */
  @Test
  void daemonsOfThisReleaseAndTheOneBeforeKeepEachOtherAway() throws Exception {
    Path state = directory.resolve("state");
    try (DirectoryLock _ = DirectoryLock.of(state)) {
      assertThatThrownBy(() -> DirectoryLock.inside(state)).hasMessageContaining("already manages");
    }
    try (DirectoryLock _ = DirectoryLock.inside(state)) {
      assertThatThrownBy(() -> DirectoryLock.of(state)).hasMessageContaining("already manages");
      assertThatThrownBy(() -> DirectoryLock.inside(state)).hasMessageContaining("already manages");
    }
    DirectoryLock.inside(state).close();
  }
}
