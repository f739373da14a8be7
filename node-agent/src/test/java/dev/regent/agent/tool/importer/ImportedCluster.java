package dev.regent.agent.tool.importer;

import dev.regent.config.load.ConfigLoader;
import dev.regent.config.load.LoadResult;
import dev.regent.config.settings.DatabaseSettings;
import dev.regent.config.settings.local.LocalPostgres;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The result of importing one member with two witnesses and loading the member's file. */
record ImportedCluster(Path nodeFile, LoadResult.Loaded loaded, List<KeyMapping> fates) {
  /** Returns a member's file with extra top-level lines and extra entries in two sections. */
  static String member(String top, String dcs, String postgresql) {
    return """
    scope: shop
    name: a
    restapi: {connect_address: "10.0.0.1:8008"}
    bootstrap: {dcs: {%s}}
    postgresql: {connect_address: "10.0.0.1:5432", data_dir: /data, %s}
    %s
    """
        .formatted(dcs, postgresql, top);
  }

  static ImportedCluster of(Path directory, String yaml) throws IOException, Unreadable {
    return of(directory, yaml.getBytes(StandardCharsets.UTF_8));
  }

  static ImportedCluster of(Path directory, byte[] yaml) throws IOException, Unreadable {
    Path own = Files.createTempDirectory(directory, "case");
    Path file = Files.write(own.resolve("patroni.yml"), yaml);
    PatroniImport result = PatroniImport.of(List.of(file), List.of("v=10.0.0.8", "w=10.0.0.9"));
    Path node = result.write(own.resolve("out")).get(1);
    return new ImportedCluster(node, (LoadResult.Loaded) ConfigLoader.load(node), result.fates());
  }

  DatabaseSettings database() {
    return loaded.cluster().databases().getFirst();
  }

  LocalPostgres postgres() {
    return loaded.local().postgres().getFirst();
  }

  Map<String, String> settings() {
    return postgres().extra().stream()
        .collect(Collectors.toMap(LocalPostgres.Setting::name, LocalPostgres.Setting::value));
  }

  /** Returns the report's lines that ask the operator to act. */
  String manualSteps() {
    return fates.stream()
        .filter(fate -> fate.kind() == KeyMapping.Kind.MANUAL)
        .map(KeyMapping::text)
        .collect(Collectors.joining("\n"));
  }
}
