package dev.regent.agent.tool.importer;

import static dev.regent.agent.tool.importer.ImportedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.config.settings.local.WatchdogSettings;
import dev.regent.protocol.ProtectionMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A file means to Regent what it means to Patroni 4. */
class PatroniSemanticsTest {
  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          'yes'                                | true  | false
          1                                    | true  | false
          "True", synchronous_mode_strict: 'ON'| true  | true
          Quorum                               | true  | false
          y                                    | false | false
          on, synchronous_node_count: 0        | false | false
          off, synchronous_mode_strict: on     | false | true
          """)
  void readsTheSynchronousMode(String value, boolean synchronous, boolean strict) throws Exception {
    YamlValue dcs = yaml("{synchronous_mode: %s}".formatted(value));
    ProtectionMode ifSynchronous = strict ? ProtectionMode.PROTECTION : ProtectionMode.AVAILABILITY;
    assertThat(PatroniReplication.of(dcs, 2, 0).mode())
        .isEqualTo(synchronous ? ifSynchronous : ProtectionMode.PERFORMANCE);
  }

  @Test
  void reportsAValueThatPatroniReplacesWithItsDefault() throws Exception {
    ImportedCluster cluster = imported(member("", "maximum_lag_on_failover: 16MB", ""));
    assertThat(cluster.manualSteps()).contains("uses 1048576 bytes");
    assertThat(cluster.database())
        .isEqualTo(imported(member("", "maximum_lag_on_failover: 0x100000", "")).database());
  }

  @Test
  void theDynamicConfigurationMayBeInAnyMembersFile() throws Exception {
    Path a = Files.writeString(directory.resolve("a.yml"), member("", "", ""));
    String dcs = "synchronous_mode: on, postgresql: {parameters: {work_mem: 7MB}}";
    Path b =
        Files.writeString(
            directory.resolve("b.yml"), member("name: b", dcs, "").replace("0.0.1", "0.0.2"));
    List<Path> written =
        PatroniImport.of(List.of(a, b), List.of("w=10.0.0.9")).write(directory.resolve("out"));
    assertThat(written.get(0)).content().contains("mode = availability");
    assertThat(written.get(1)).content().contains("7MB");
  }

  @Test
  void readsSpilosFile() throws Exception {
    ImportedCluster cluster =
        imported(
            """
            scope: &scope Acid_Test
            restapi: {listen: ':8009', connect_address: '10.0.0.1:8009'}
            postgresql: {name: acid-0, scope: *scope, listen: '*:5433', data_dir: /data}
            """);
    assertThat(cluster.loaded().local().self().name()).isEqualTo("acid-0");
    assertThat(cluster.loaded().cluster().name()).isEqualTo("acid-test");
    assertThat(cluster.database().dataNodes().getFirst().endpoint()).hasToString("10.0.0.1:5433");
  }

  @Test
  void listenStandsInForConnectAddress() throws Exception {
    ImportedCluster cluster =
        imported(
            """
            scope: shop
            name: a
            restapi: {listen: '0.0.0.0:8010'}
            postgresql: {listen: '[::1], 10.0.0.7:5434', data_dir: data}
            """);
    assertThat(cluster.database().dataNodes().getFirst().endpoint()).hasToString("10.0.0.7:5434");
    assertThat(cluster.postgres().listenAddresses()).isEqualTo("::1,10.0.0.7");
    assertThat(cluster.loaded().cluster().nodes()).anyMatch(node -> node.httpPort() == 8010);
    assertThat(cluster.manualSteps()).contains("10.0.0.7:5434", "Make data-directory absolute");
  }

  @Test
  void importsOnlyTheParametersThatPatroniApplies() throws Exception {
    String dynamic =
        "wal_level: hot_standby, max_connections: 10, max_wal_senders: '0x10',"
            + " wal_keep_segments: 8, work_mem: 7MB, jit: on";
    String local =
        "WAL_LEVEL: minimal, max_connections: 300, wal_keep_size: 1GB, cluster_name: x,"
            + " restore_command: cp, work_mem: , JIT: no, unix_socket_permissions: 0770,"
            + " app.flag: yes, app.day: 2024-01-02, app.big: 1e3, log_line_prefix: ''";
    String yaml =
        member("", "postgresql: {parameters: {" + dynamic + "}}", "parameters: {" + local + "}");
    assertThat(imported(yaml).settings())
        .isEqualTo(
            Map.of(
                "wal_level", "replica",
                "max_wal_senders", "16",
                "wal_keep_size", "128MB",
                "jit", "off",
                "unix_socket_permissions", "504",
                "app.flag", "True",
                "app.day", "2024-01-02",
                "app.big", "1e3",
                "log_line_prefix", ""));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          nofailover: 'false'                     | 0   | never-primary
          nofailover: 1, failover_priority: 5     | 0   | never-primary
          failover_priority: '0'                  | 0   | never-primary
          nofailover: no, failover_priority: 0x3  | 102 | ``
          nosync: 0, noloadbalance: ''            | 100 | ``
          sync_priority: 0                        | 100 | never-synchronous
          replicatefrom: db.2                     | 100 | --follows db-2
          """)
  void readsTags(String tags, int priority, String option) throws Exception {
    PatroniTags read = new PatroniTags("a", yaml("{" + tags + "}"));
    assertThat(read.priority()).isEqualTo(priority);
    assertThat(read.fates())
        .filteredOn(fate -> fate.kind() != KeyMapping.Kind.UNNEEDED)
        .map(fate -> fate.text().replaceFirst(".* --node a ", ""))
        .isEqualTo(option.isEmpty() ? List.of() : List.of(option));
    assertThat(read.restrictions(Optional.empty()).neverPrimary())
        .isEqualTo(option.equals("never-primary"));
    assertThat(read.restrictions(Optional.empty()).neverSynchronous())
        .isEqualTo(option.equals("never-synchronous"));
  }

  @ParameterizedTest
  @CsvSource({"Require, REQUIRED", "auto, AUTOMATIC", "off, OFF", "on, OFF"})
  void readsTheWatchdogMode(String value, WatchdogSettings.Mode mode) throws Exception {
    String yaml = member("watchdog: {mode: %s}".formatted(value), "", "");
    assertThat(imported(yaml).loaded().local().watchdog().mode()).isEqualTo(mode);
  }

  @Test
  void callbacksAreCommandLinesAndMayComeFromTheDynamicConfiguration() throws Exception {
    String dcs = "postgresql: {callbacks: {on_role_change: '\"/opt/my hook\"'}}";
    ImportedCluster cluster = imported(member("", dcs, "pre_promote: /bin/gate"));
    assertThat(cluster.loaded().local().hooks().onRoleChange()).contains("/opt/my hook");
    assertThat(cluster.loaded().local().hooks().prePromote()).contains("/bin/gate");

    cluster = imported(member("", "", "callbacks: {on_role_change: /bin/moved -v}"));
    assertThat(cluster.loaded().local().hooks().onRoleChange()).isEmpty();
    assertThat(cluster.manualSteps()).endsWith("regent.node.on-role-change");
  }

  @Test
  void aDirectoryIsMergedInAlphabeticalOrder() throws Exception {
    Files.writeString(directory.resolve("1.yml"), "postgresql: {a: 1, b: 1, c: 1}");
    Files.writeString(directory.resolve("2.yaml"), "postgresql: {b: 2, c: }");
    Files.writeString(directory.resolve("3.yml.bak"), "postgresql: {a: 3}");
    assertThat(PatroniFile.read(directory).get("postgresql")).isEqualTo(yaml("{a: 1, b: 2}"));
  }

  @Test
  void ownKeysWinOverMergedOnesAndEarlierMergesOverLater() throws Exception {
    assertThat(yaml("{a: 1, <<: [{a: 2, b: 1:30}, {b: 3, c: 1_0}]}"))
        .isEqualTo(yaml("{a: 1, b: 90, c: 10}"));
  }

  private YamlValue yaml(String text) throws Exception {
    return YamlReader.read(Files.writeString(directory.resolve("value"), text));
  }

  private ImportedCluster imported(String yaml) throws Exception {
    return ImportedCluster.of(directory, yaml);
  }
}
