package dev.regent.agent.tool.importer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.config.load.ConfigLoader;
import dev.regent.config.load.LoadResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PatroniImportTest {
  private static final String MEMBER =
      """
      scope: &name shop-main
      cluster: *name
      name: 'db%1$d'
      restapi: {listen: "0.0.0.0:8008", connect_address: "10.0.0.%1$d:8008"}
      etcd3: {hosts: [10.0.0.1:2379]}
      bootstrap:
        dcs:
          ttl: 30
          maximum_lag_on_failover: 2097152
          synchronous_mode: on
          postgresql:
            parameters: &all
              max_connections: 250
              hot_standby: on
              jit: off
      postgresql:
        listen: 0.0.0.0:5433
        connect_address: 10.0.0.%1$d:5433
        data_dir: /srv/pg data
        bin_dir: /usr/lib/postgresql/17/bin/
        authentication: {superuser: {username: postgres, password: "se#cret"}}
        callbacks: {on_role_change: /usr/local/bin/moved}
        parameters: {<<: *all, max_connections: 300}
        paramters: {jit: on}
      tags: {nofailover: false, nosync: true}
      """;

  @TempDir Path directory;

  @Test
  void writesAConfigurationThatRegentLoads() throws Exception {
    PatroniImport read = PatroniImport.of(members(2), List.of("w=10.0.0.9"));
    Path out = directory.resolve("out");
    assertThat(read.write(out)).hasSize(4);

    LoadResult.Loaded loaded = (LoadResult.Loaded) ConfigLoader.load(out.resolve("db2.conf"));
    var database = loaded.cluster().databases().getFirst();
    assertThat(database.name().name()).isEqualTo("shop-main");
    assertThat(database.dataNodes()).allMatch(node -> node.endpoint().port() == 5433);
    assertThat(database.mode().name()).isEqualTo("AVAILABILITY");
    assertThat(loaded.local().hooks().onRoleChange()).contains("/usr/local/bin/moved");
    assertThat(loaded.local().hooks().user()).contains("postgres");
    var postgres = loaded.local().postgres().getFirst();
    assertThat(postgres.dataDirectory()).isEqualTo("/srv/pg data");
    assertThat(postgres.binDirectory()).contains("/usr/lib/postgresql/17/bin");
    assertThat(postgres.extra())
        .extracting(setting -> setting.name() + "=" + setting.value())
        .containsExactlyInAnyOrder("max_connections=250", "jit=off");
  }

  @Test
  void reportsEveryKeyButNoPassword() throws Exception {
    PatroniImport read = PatroniImport.of(members(1), List.of());
    assertThat(fate(read, "etcd3.hosts")).contains(KeyMapping.Kind.UNNEEDED);
    assertThat(fate(read, "postgresql.callbacks.on_role_change"))
        .contains(KeyMapping.Kind.IMPORTED);
    assertThat(read.fates())
        .filteredOn(fate -> fate.path().endsWith("on_role_change"))
        .allMatch(fate -> fate.text().contains("runs as the user postgres"));
    assertThat(fate(read, "postgresql.paramters.jit")).contains(KeyMapping.Kind.UNKNOWN);
    assertThat(fate(read, "tags.nosync")).contains(KeyMapping.Kind.IMPORTED);
    assertThat(fate(read, "tags.nofailover")).contains(KeyMapping.Kind.UNNEEDED);
    assertThat(read.fates().toString()).doesNotContain("se#cret");
  }

  @Test
  void aTagBecomesTheCommandForItsOwnNode() throws Exception {
    List<Path> files = members(2);
    for (Path file : files) {
      Files.writeString(file, Files.readString(file).replace("nosync: true", "replicatefrom: x"));
    }
    assertThat(PatroniImport.of(files, List.of()).fates())
        .filteredOn(fate -> fate.kind() == KeyMapping.Kind.MANUAL)
        .map(KeyMapping::text)
        .containsExactly(
            "After regent resume, run: regent set-node --node db1 --follows x",
            "After regent resume, run: regent set-node --node db2 --follows x");
  }

  @Test
  void keysThatMatterAreNotReportedAsUnneeded() {
    assertThat(KeyMappings.of("bootstrap.dcs.synchronus_mode").kind())
        .isEqualTo(KeyMapping.Kind.UNKNOWN);
    assertThat(KeyMappings.of("bootstrap.dcs.postgresql.recovery_conf.restore_command").kind())
        .isEqualTo(KeyMapping.Kind.MANUAL);
  }

  @Test
  void highPrioritiesKeepTheirOrder() throws Exception {
    List<Path> files = members(3);
    for (int i = 0; i < files.size(); i++) {
      Files.writeString(
          files.get(i),
          Files.readString(files.get(i))
              .replace("nosync: true", "failover_priority: " + (i + 1) * 10));
    }
    Path out = directory.resolve("out");
    assertThat(PatroniImport.of(files, List.of()).write(out)).isNotEmpty();

    LoadResult.Loaded loaded = (LoadResult.Loaded) ConfigLoader.load(out.resolve("db1.conf"));
    assertThat(loaded.cluster().databases().getFirst().dataNodes())
        .extracting(node -> node.priority())
        .isSorted()
        .doesNotHaveDuplicates();
  }

  @Test
  void readsAByteOrderMarkAndWindowsLineEnds() throws Exception {
    Path file = directory.resolve("windows.yml");
    Files.writeString(file, "\ufeff" + MEMBER.formatted(1).replace("\n", "\r\n"));
    assertThat(PatroniImport.of(List.of(file), List.of()).fates())
        .isEqualTo(PatroniImport.of(members(1), List.of()).fates());
  }

  @Test
  void aSyntaxErrorNamesTheLineWithoutQuotingIt() throws Exception {
    Path file = directory.resolve("tab.yml");
    Files.writeString(file, "scope: a\nname: b\n\tpassword: se#cret\n");
    assertThatThrownBy(() -> PatroniImport.of(List.of(file), List.of()))
        .isInstanceOf(Unreadable.class)
        .hasMessageStartingWith(file + ":3: ")
        .hasMessageNotContaining("cret");
  }

  @Test
  void writesNothingInvalidAndOverwritesNothing() throws Exception {
    Path out = directory.resolve("out");
    PatroniImport two = PatroniImport.of(members(2), List.of());
    assertThatThrownBy(() -> two.write(out)).hasMessageContaining("voters");
    assertThat(out).isEmptyDirectory();

    Files.writeString(out.resolve("db1.conf"), "mine");
    PatroniImport three = PatroniImport.of(members(3), List.of());
    assertThatThrownBy(() -> three.write(out)).hasMessageContaining("already exists");
    assertThat(out.resolve("db1.conf")).hasContent("mine");
    assertThat(out.resolve("cluster.conf")).doesNotExist();
  }

  private static Optional<KeyMapping.Kind> fate(PatroniImport read, String path) {
    return read.fates().stream()
        .filter(fate -> fate.path().equals(path))
        .map(KeyMapping::kind)
        .findFirst();
  }

  private List<Path> members(int count) throws IOException {
    List<Path> files = new ArrayList<>();
    for (int number = 1; number <= count; number++) {
      Path file = directory.resolve("db" + number + ".yml");
      Files.writeString(file, MEMBER.formatted(number));
      files.add(file);
    }
    return files;
  }
}
