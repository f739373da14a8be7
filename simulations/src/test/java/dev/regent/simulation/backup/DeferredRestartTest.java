package dev.regent.simulation.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.simulation.demo.ArchivedClasses;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

@Tag("process")
@Tag("backup")
@ResourceLock("real nodes")
@ExtendWith(ArchivedClasses.class)
class DeferredRestartTest {
  @Test
  void aSetupEncryptsCanBeRepeatedAndAdvisesARestartThatWorks(@TempDir Path directory)
      throws IOException {
    try (BackedUpCluster cluster = BackedUpCluster.startWithoutBackups(directory)) {
      String repository = cluster.repository().toString();

      String[] setup = {"backup", "setup", "--repository", repository, "--no-restart"};

      String printed = cluster.regent(setup).succeeded();

      Matcher key = Pattern.compile("repo1-cipher-pass=\\w{64}").matcher(printed);
      assertThat(key.find()).as(printed).isTrue();
      assertThat(printed).contains("regent restart --pending");
      assertThat(cluster.repository().resolve("backup/demo/backup.info"))
          .content(StandardCharsets.ISO_8859_1)
          .startsWith("Salted__");
      assertThat(cluster.regent(setup).succeeded()).as("repeated").contains(key.group());
      assertThat(cluster.regent("restart", "--pending").succeeded())
          .contains("restart PostgreSQL on a", "restart PostgreSQL on b");
    }
  }
}
