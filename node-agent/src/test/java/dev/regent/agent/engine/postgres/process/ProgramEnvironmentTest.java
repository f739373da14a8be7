package dev.regent.agent.engine.postgres.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.linux.files.Login;
import dev.regent.protocol.SyncRule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ProgramEnvironmentTest {
  @Test
  void theServicesVariablesArePassedOnExceptThoseThatRedirectAProgram() {
    Map<String, String> daemon =
        Map.of(
            "PATH", "/opt/bin:/usr/bin",
            "HOME", "/root",
            "WALG_S3_PREFIX", "s3://a=b",
            "PGBACKREST_STANZA", "orders",
            "PGHOST", "elsewhere",
            "NOTIFY_SOCKET", "/run/systemd/notify",
            "LANG", "de_DE.UTF-8");
    Login user = new Login("postgres", 101, 104, "/var/lib/postgresql", "/bin/bash");
    assertThat(ProgramEnvironment.of(daemon, Optional.of(user)))
        .containsExactlyInAnyOrderEntriesOf(
            Map.of(
                "PATH", "/opt/bin:/usr/bin",
                "HOME", "/var/lib/postgresql",
                "SHELL", "/bin/bash",
                "USER", "postgres",
                "LOGNAME", "postgres",
                "WALG_S3_PREFIX", "s3://a=b",
                "PGBACKREST_STANZA", "orders",
                "LC_ALL", "C"));
  }

  @Test
  void aManuallyInstalledProgramIsFoundWithoutAPath() {
    assertThat(ProgramEnvironment.of(Map.of(), Optional.empty()).get("PATH"))
        .contains("/usr/local/bin");
  }

  @Test
  void aUserThatIsNotThereIsNamed() {
    assertThatThrownBy(() -> Login.of("nobody-of-that-name"))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("no user nobody-of-that-name");
  }

  @Test
  @Tag("process")
  void programsThatPostgresqlStartsFindTheHomeAndThePathOfItsUser() throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode a = cluster.get(0);
      a.must(new Job.Bootstrap());
      a.must(new Job.Start());
      a.promote(2);
      a.sync(SyncRule.NONE);
      Path seen = a.root.resolve("environment");
      try (Connection admin = a.admin()) {
        // The program reads its input, because PostgreSQL reports a broken pipe if it exits
        // earlier.
        String program = "cat > /dev/null; env > " + seen;
        admin.createStatement().execute("COPY (SELECT 1) TO PROGRAM '" + program + "'");
      }
      List<String> wanted =
          ProgramEnvironment.of(System.getenv(), ProgramEnvironment.login(a.settings))
              .entrySet()
              .stream()
              .filter(variable -> List.of("PATH", "HOME", "USER").contains(variable.getKey()))
              .map(Map.Entry::toString)
              .toList();
      assertThat(Files.readAllLines(seen)).containsAll(wanted);
    }
  }
}
