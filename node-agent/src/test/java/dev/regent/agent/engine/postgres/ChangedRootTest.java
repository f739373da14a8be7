package dev.regent.agent.engine.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.regent.agent.linux.files.Account;
import dev.regent.agent.linux.files.Volumes;
import dev.regent.config.settings.local.JournalSettings;
import dev.regent.controller.journal.Journal;
import dev.regent.controller.os.ChildJvm;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("process")
class ChangedRootTest {
  /** Builds a root directory that is not a mount point, with mounts that no other process sees. */
  private static final String SCRIPT =
      """
      set -e
      mount -t tmpfs tmpfs "$1"
      root=$1/root; mkdir "$root"; shift
      for entry in /*; do
        if [ -L "$entry" ]; then cp -P "$entry" "$root"
        elif [ -d "$entry" ]; then mkdir "$root$entry"; mount --rbind "$entry" "$root$entry"; fi
      done
      exec chroot "$root" "$@"
      """;

  @Test
  void freeSpaceIsKnownWhereTheRootDirectoryIsNoMountPoint() throws Exception {
    assumeThat(Account.isRoot()).isTrue();
    Path place = Files.createTempDirectory("regent-root-");
    try {
      assertThat(inChangedRoot(place))
          .contains("too small: Optional[Need[")
          .contains("of disk left");
    } finally {
      // Never delete recursively. Outside the mount namespace, the directory is empty.
      Files.delete(place);
    }
  }

  private static String inChangedRoot(Path place) throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(
                List.of(
                    "unshare",
                    "--mount",
                    "sh",
                    "-c",
                    SCRIPT,
                    "sh",
                    place.toString(),
                    ChildJvm.program("java"),
                    "--enable-native-access=ALL-UNNAMED",
                    "-cp",
                    System.getProperty("java.class.path"),
                    Looking.class.getName()))
            .directory(Path.of("/").toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }

  /** Checks the volume of the root directory and of a journal in it. */
  static final class Looking {
    private Looking() {}

    public static void main(String[] arguments) throws IOException {
      System.out.println("too small: " + Volumes.tooSmall(Map.of(Path.of("/"), Long.MAX_VALUE)));
      try (Journal journal = Journal.open(new JournalSettings.Sqlite("/journal.sqlite"))) {
        System.out.println(journal.diagnosis());
      }
    }
  }
}
