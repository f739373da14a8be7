package dev.regent.agent.cli.command.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.regent.agent.cli.Cli;
import dev.regent.agent.cli.ExitCodes;
import dev.regent.agent.cli.ScriptedNode;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.linux.files.Account;
import dev.regent.agent.linux.files.TestFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the checks of a machine before its node starts. */
class DoctorCommandTest {
  private static final String NODE =
      """
      regent {
        self = a
        cell {
          name = shop
          nodes = [
            { name = a, role = data, host = 127.0.0.1, http-port = PORT_A, cluster-port = PORT_C }
            { name = b, role = data, host = 127.0.0.1, http-port = PORT_B, cluster-port = PORT_D }
            { name = w, role = witness, host = 127.0.0.1
              http-port = PORT_W, cluster-port = PORT_E }
          ]
          databases = [
            {
              name = orders, voters = [a, b, w]
              data-nodes = [{ node = a, port = PORT_P }, { node = b, port = 2 }]
            }
          ]
        }
        node {
          state-directory = "DIR/state"
          postgres = [{ database = orders, data-directory = "DIR/data", bin-directory = "DIR/bin" }]
        }
      }
      """;

  private final ScriptedNode other = new ScriptedNode();
  @TempDir Path directory;

  @BeforeEach
  void configure() throws IOException {
    String text = NODE.replace("DIR", directory.toString()).replace("PORT_B", port(other.url()));
    for (String name : List.of("PORT_D", "PORT_E", "PORT_W")) {
      text = text.replace(name, port(ScriptedNode.deadUrl()));
    }
    for (String name : List.of("PORT_A", "PORT_C", "PORT_P")) {
      text = text.replace(name, Integer.toString(TestCluster.free().port()));
    }
    Files.writeString(directory.resolve("node.conf"), text);
  }

  @AfterEach
  void stop() {
    other.close();
  }

  @Test
  void eachMissingRequirementIsReportedWithItsFix() {
    Cli.Run run = doctor();

    assertThat(run.code()).as(run.err()).isEqualTo(ExitCodes.FAILED);
    assertThat(run.out())
        .containsPattern("(?m)^BAD +postgresql +no PostgreSQL server is installed at .*apt-get")
        .containsPattern("(?m)^BAD +passwords +.*regent.password.*head -c 24")
        .containsPattern("(?m)^ok +disk of the state directory .* ms")
        .containsPattern("(?m) round trip +\\d+ ms to b, .* suit up to 75 ms")
        .containsPattern(
            "(?m)^ok +other node +127.0.0.1:" + port(other.url()) + " takes connections");
  }

  @Test
  void onlyAClusterOnLoopbackAddressesMayLackKeys() throws IOException {
    assertThat(doctor().out()).doesNotContain("no node keys");
    Path file = directory.resolve("node.conf");
    Files.writeString(
        file,
        Files.readString(file).replace("witness, host = 127.0.0.1", "witness, host = w.test"));

    assertThat(doctor().out()).containsPattern("(?m)^BAD +key +this cluster has no node keys");
  }

  @Test
  void aMachineThatMeetsEveryRequirementPasses() throws IOException {
    install("17.6");
    makePasswords();

    Cli.Run run = doctor("--json");

    assertThat(run.out()).contains("\"good\":true", "PostgreSQL) 17.6");
    assertThat(run.code()).isEqualTo(ExitCodes.OK);
  }

  @Test
  void aMissingWatchdogAndTheOtherServersPortAreNamed() throws IOException {
    Files.writeString(
        directory.resolve("node.conf"),
        "regent.node.watchdog { mode = required, device = \"%s/none\" }".formatted(directory),
        StandardOpenOption.APPEND);

    assertThat(doctor().out())
        .containsPattern("(?m)^BAD +watchdog +.*modprobe softdog.*none does not exist")
        .containsPattern("(?m)^look +other node +127.0.0.1:2 can be reached");
  }

  @Test
  void aVersionThatRegentDoesNotKnowIsRefused() throws IOException {
    install("12.22");

    assertThat(doctor().out()).containsPattern("(?m)^BAD +postgresql +.*12.22.* 13 to 19");
  }

  @ParameterizedTest
  @CsvSource({
    "17.4, look, skip the synchronous standby.* 17.12 or later",
    "18.4, look, lacks the fixes for cascading.* corrupt; update it to 18.7",
    "18.7, ok, /bin$",
    "19rc1, ok, /bin$"
  })
  void aMinorReleaseWithKnownFaultsGetsAWarning(String release, String level, String text)
      throws IOException {
    install(release);

    assertThat(doctor().out()).containsPattern("(?m)^%s +postgresql +.*%s".formatted(level, text));
  }

  @Test
  void aStateDirectoryAndAHookThatPostgresControlsAreReported() throws IOException {
    assumeThat(Account.isRoot()).as("only root acts for another user").isTrue();
    assertThat(doctor().out()).doesNotContain("ownership");
    Path hook =
        Files.createFile(TestFiles.makeDirectory(directory.resolve("state")).resolve("hook"));
    Files.writeString(
        directory.resolve("node.conf"),
        "regent.node { pre-promote = \"%s\", notify-program = \"%<s.gone\" }".formatted(hook),
        StandardOpenOption.APPEND);

    assertThat(doctor().out())
        .containsPattern("(?m)^look +ownership +the user postgres can change .*/state")
        .containsPattern("(?m)^ok +hook +.*/state/hook runs as postgres")
        .containsPattern("(?m)^look +hook +.*/state/hook.gone");
  }

  @Test
  void withoutAConfigurationItSaysWhereOneIsExpected() {
    Cli.Run run = Cli.run("doctor");

    assertThat(run.code()).isEqualTo(ExitCodes.USAGE);
    assertThat(run.err()).contains("--config FILE").contains("/etc/regent/node.conf");
  }

  private Cli.Run doctor(String... words) {
    String[] all = new String[words.length + 1];
    all[0] = "doctor";
    System.arraycopy(words, 0, all, 1, words.length);
    Map<String, String> environment =
        Map.of("REGENT_CONFIG", directory.resolve("node.conf").toString());
    return Cli.run(environment, directory, all);
  }

  private void install(String version) throws IOException {
    TestFiles.chmod(directory, "rwxr-xr-x");
    Path programs = TestFiles.chmod(Files.createDirectory(directory.resolve("bin")), "rwxr-xr-x");
    for (String name :
        List.of("initdb", "pg_basebackup", "pg_controldata", "pg_ctl", "pg_rewind", "postgres")) {
      Path program = programs.resolve(name);
      // As root it prints nothing: the binaries may belong to PostgreSQL's user.
      Files.writeString(
          program,
          "#!/bin/sh\n[ $(id -u) != 0 ] || exit\necho 'postgres (PostgreSQL) " + version + "'\n");
      TestFiles.chmod(program, "rwxr-xr-x");
    }
  }

  private void makePasswords() throws IOException {
    Path secrets = Files.createDirectories(directory.resolve("state/secrets"));
    for (String role : List.of("regent", "regent_repl", "regent_rewind")) {
      Files.writeString(secrets.resolve(role + ".password"), "of " + role);
    }
  }

  private static String port(String url) {
    return url.replaceFirst(".*:", "");
  }
}
