package dev.regent.agent.engine.postgres.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.linux.files.Account;
import dev.regent.agent.linux.files.PostgresFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("process")
class VolumeCheckTest {
  @Test
  void findsAVolumeWithTooLittleRoom() throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode a = cluster.get(0);
      Layout layout = Layout.of(a.settings);

      assertThat(new VolumeCheck(layout, a.root.toFile().getTotalSpace()).warning().orElseThrow())
          .contains("The volume of " + a.root, "MB of free space");
      assertThat(new VolumeCheck(layout).warning()).isEmpty();
    }
  }

  /** The volume exists only in the shell's mount namespace, and is reached through /proc. */
  @ParameterizedTest
  @CsvSource({
    "., nr_inodes=50, inodes are free",
    "pg_wal, nr_inodes=50, inodes are free",
    "., ro, read-only",
    "., nr_inodes=500, no warning",
    "., nr_inodes=0, no warning"
  })
  void findsAVolumeOnWhichNoFileCanBeCreated(
      String place, String options, String expected, @TempDir Path data) throws Exception {
    assumeThat(Account.isRoot()).isTrue();
    Files.createDirectory(data.resolve("pg_wal"));
    String script = "mount -t tmpfs -o $0 tmpfs $1 && echo mounted && read end";
    Process shell =
        new ProcessBuilder(
                "unshare", "--mount", "sh", "-c", script, options, data.resolve(place).toString())
            .redirectErrorStream(true)
            .start();
    try {
      assertThat(shell.inputReader().readLine()).isEqualTo("mounted");
      Path inside = Path.of("/proc/" + shell.pid() + "/root" + data);
      Layout layout = new Layout(inside, inside, new PostgresFiles(() -> Account.SELF));

      assertThat(new VolumeCheck(layout).warning().orElse("no warning")).contains(expected);
    } finally {
      shell.destroyForcibly().waitFor();
    }
  }
}
