package dev.regent.agent.tool.importer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.config.load.ConfigLoader;
import dev.regent.config.load.LoadResult;
import dev.regent.config.settings.DatabaseSettings;
import dev.regent.config.settings.local.WatchdogSettings;
import dev.regent.protocol.Member;
import dev.regent.protocol.NodeTags;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.Zone;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An import of three members keeps what protects the data, or refuses. */
class ImportProtectionTest {
  @TempDir Path directory;

  @Test
  void tagsAndADelayAreInForceFromTheStart() throws Exception {
    ImportedCluster cluster =
        imported(
            "",
            "tags: {nofailover: true, nosync: true, noloadbalance: true}",
            "recovery_conf: {recovery_min_apply_delay: 8h}");

    List<Member> members = cluster.loaded().cluster().members(cluster.database());
    assertThat(members.getFirst().tags()).isEmpty();
    assertThat(members.getLast().tags())
        .contains(
            new NodeTags(
                true,
                true,
                true,
                false,
                Optional.empty(),
                Optional.of(Duration.ofHours(8)),
                Optional.empty()));
    assertThat(cluster.loaded().settingsHash())
        .isNotEqualTo(imported("", "tags: {nofailover: true}", "").loaded().settingsHash());
  }

  @Test
  void theRecoveryCommandsAreKeptAndAMembersOwnSectionReplacesTheSharedOne() throws Exception {
    String dcs = "postgresql: {recovery_conf: {restore_command: get, recovery_end_command: end}}";
    assertThat(imported(dcs, "", "").settings())
        .containsEntry("restore_command", "get")
        .containsEntry("recovery_end_command", "end");
    assertThat(imported(dcs, "", "recovery_conf: {archive_cleanup_command: tidy}").settings())
        .containsOnlyKeys("archive_cleanup_command");
  }

  @Test
  void synchronousStandbysAmongTheParametersBecomeProtectionMode() throws Exception {
    String dcs = "postgresql: {parameters: {synchronous_standby_names: 'ANY 2 (*)'}}";
    DatabaseSettings database = imported(dcs, "", "").database();
    assertThat(database.mode()).isEqualTo(ProtectionMode.PROTECTION);
    assertThat(database.confirmations()).isEqualTo(2);

    DatabaseSettings managed = imported(dcs + ", synchronous_mode: on", "", "").database();
    assertThat(managed.mode()).isEqualTo(ProtectionMode.AVAILABILITY);
  }

  @ParameterizedTest
  @CsvSource({
    "synchronous_mode: off, 300",
    "'synchronous_mode: off, primary_start_timeout: 10', 10",
    "'synchronous_mode: off, master_start_timeout: 0', 0",
    "synchronous_mode: on, 0"
  })
  void aCrashedAsynchronousPrimaryGetsTimeToRestart(String dcs, int seconds) throws Exception {
    assertThat(imported(dcs, "", "").database().timings().restartFirst())
        .isEqualTo(Duration.ofSeconds(seconds));
  }

  @Test
  void filesThatChooseNoModeGetTheDefault() throws Exception {
    assertThat(imported("", "", "").database().mode()).isEqualTo(ProtectionMode.PROTECTION);
    assertThat(imported("synchronous_mode: off", "", "").database().mode())
        .isEqualTo(ProtectionMode.PERFORMANCE);
  }

  @Test
  void sitesBecomeZonesIfCommitsAreToReachAnother() throws Exception {
    String remote = "synchronous_mode: on, synchronous_cross_site: remote_only";
    assertThat(imported(remote, "site: west", "").loaded().cluster().nodes().getLast().zone())
        .contains(new Zone("west"));
    ImportedCluster anywhere = imported("synchronous_mode: on", "site: west", "");
    assertThat(anywhere.loaded().cluster().nodes().getLast().zone()).isEmpty();
    assertThat(anywhere.manualSteps()).contains("give each node a zone");
  }

  @Test
  void aWatchdogWithoutAModeIsUsed() throws Exception {
    assertThat(imported("", "watchdog: {device: /dev/watchdog1}", "").loaded().local().watchdog())
        .extracting(WatchdogSettings::mode)
        .isEqualTo(WatchdogSettings.Mode.AUTOMATIC);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      emptyValue = "",
      textBlock =
          """
          '' | '' | pre_promote: /bin/gate -v | postgresql.pre_promote guards
          '' | '' | recovery_conf: {recovery_target_name: x} | recovery_target_name stops
          '' | '' | recovery_conf: {recovery_min_apply_delay: soon} | is not a time
          postgresql: {recovery_conf: {recovery_min_apply_delay: 1h}} | '' | '' | every standby
          '' | '' | parameters_primary: {archive_command: put} | parameters_primary.archive_command
          synchronous_mode: on, synchronous_node_count: 2 | tags: {nofailover: on} | '' | too few
          synchronous_mode: on, synchronous_mode_strict: on, synchronous_cross_site: remote_only \
          | '' | '' | is remote_only
          """)
  void refusesWhatItCannotKeep(String dcs, String top, String postgresql, String message) {
    assertThatThrownBy(() -> imported(dcs, top, postgresql))
        .isInstanceOf(Unreadable.class)
        .hasMessageContaining(message);
  }

  /** The top-level lines and the entries under postgresql are those of the last member. */
  private ImportedCluster imported(String dcs, String top, String postgresql) throws Exception {
    Path own = Files.createTempDirectory(directory, "case");
    List<Path> files = new ArrayList<>();
    for (int number = 1; number <= 3; number++) {
      String text =
          number == 3
              ? ImportedCluster.member(top, dcs, postgresql)
              : ImportedCluster.member("", dcs, "");
      files.add(
          Files.writeString(
              own.resolve(number + ".yml"),
              text.replace("\nname: a", "\nname: db" + number).replace("0.0.1", "0.0." + number)));
    }
    PatroniImport result = PatroniImport.of(files, List.of());
    Path node = result.write(own.resolve("out")).getLast();
    return new ImportedCluster(node, (LoadResult.Loaded) ConfigLoader.load(node), result.fates());
  }
}
