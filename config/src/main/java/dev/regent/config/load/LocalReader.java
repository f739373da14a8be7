package dev.regent.config.load;

import dev.regent.config.settings.local.ContainerSettings;
import dev.regent.config.settings.local.CopyTransfer;
import dev.regent.config.settings.local.Hooks;
import dev.regent.config.settings.local.JournalSettings;
import dev.regent.config.settings.local.LocalPostgres;
import dev.regent.config.settings.local.LocalSettings;
import dev.regent.config.settings.local.OtherCluster;
import dev.regent.config.settings.local.SecretFiles;
import dev.regent.config.settings.local.WatchdogSettings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads {@code regent.self} and {@code regent.node}, which concern only this node. */
final class LocalReader {
  private final Defaults defaults;

  LocalReader(Defaults defaults) {
    this.defaults = defaults;
  }

  LocalSettings read(Section regent) {
    Section node = regent.section("node", defaults.node(Schema.LOCAL, ""));
    String stateDirectory = node.requiredPath("state-directory");
    return new LocalSettings(
        regent.value("self", Forms.NODE),
        stateDirectory,
        node.requiredPath("run-directory"),
        node.requiredPath("log-directory"),
        servers(node),
        journal(node, stateDirectory),
        watchdog(node),
        secrets(node, stateDirectory),
        node.value("aside-retention", Forms.DURATION),
        node.has("http-names") ? node.values("http-names", Forms.HOST) : List.of(),
        node.path("https-certificate"),
        node.path("webhook-ca-file"),
        new Hooks(
            node.path("on-role-change"),
            node.path("pre-promote"),
            node.path("fence-program"),
            node.path("notify-program"),
            node.optional("hook-user", Forms.USER)),
        otherClusters(node));
  }

  private static List<OtherCluster> otherClusters(Section node) {
    return Stream.of("other-clusters", "other-cells")
        .filter(node::has)
        .flatMap(key -> node.elements(key, Defaults.none(Schema.OTHER_CLUSTER)).stream())
        .map(cluster ->
            new OtherCluster(
                cluster.value("name", Forms.CLUSTER_NAME),
                cluster.oneOrMore("nodes", Forms.ENDPOINT)))
        .toList();
  }

  private List<LocalPostgres> servers(Section node) {
    return node.has("postgres")
        ? node.elements("postgres", defaults.element(Schema.POSTGRES, "postgres")).stream()
            .map(LocalReader::server)
            .toList()
        : List.of();
  }

  private static LocalPostgres server(Section server) {
    return new LocalPostgres(
        server.value("database", Forms.DATABASE),
        server.requiredPath("data-directory"),
        server.path("bin-directory"),
        server.value("os-user", Forms.USER),
        settings(server.settings("settings")),
        server.value("listen-addresses", Forms.LISTEN_ADDRESSES),
        server.has("pgbouncer") ? server.values("pgbouncer", Forms.PGBOUNCER) : List.of(),
        server.path("copy-program"),
        server.value("engine", Forms.ENGINE),
        container(server),
        server.optional("default-shared-buffers", Forms.MEMORY),
        new CopyTransfer(
            server
                .optional("copy-compression", Forms.COMPRESSION)
                .orElse(CopyTransfer.Compression.NONE),
            server.optional("copy-max-rate", Forms.RATE)));
  }

  private static Optional<ContainerSettings> container(Section server) {
    String program = server.value("container-program", Forms.LINE);
    return server.has("container")
        ? Optional.of(new ContainerSettings(program, server.value("container", Forms.CONTAINER)))
        : Optional.empty();
  }

  private static List<LocalPostgres.Setting> settings(Map<String, String> written) {
    return written.entrySet().stream()
        .map(setting -> new LocalPostgres.Setting(setting.getKey(), setting.getValue()))
        .toList();
  }

  private JournalSettings journal(Section node, String stateDirectory) {
    return switch (node.choice("journal", "kind", Forms.JOURNAL)) {
      case SQLITE -> {
        Section file = node.section("journal", defaults.node(Schema.SQLITE, ".journal"));
        yield new JournalSettings.Sqlite(
            file.path("file").orElse(stateDirectory + "/journal.sqlite"));
      }
      case POSTGRESQL -> {
        Section server = node.section("journal", Defaults.none(Schema.POSTGRESQL));
        yield new JournalSettings.Postgresql(
            server.value("url", Forms.JDBC_URL),
            server.value("user", Forms.LINE),
            server.requiredPath("password-file"));
      }
    };
  }

  private WatchdogSettings watchdog(Section node) {
    Section watchdog = node.section("watchdog", defaults.node(Schema.WATCHDOG, ".watchdog"));
    return new WatchdogSettings(
        watchdog.value("mode", Forms.WATCHDOG), watchdog.requiredPath("device"));
  }

  private static SecretFiles secrets(Section node, String stateDirectory) {
    Section secrets = node.section("secrets", Defaults.none(Schema.SECRETS));
    String directory = secrets.path("directory").orElse(stateDirectory + "/secrets");
    return new SecretFiles(
        directory,
        secrets.path("agent-password-file").orElse(directory + "/regent.password"),
        secrets.path("replication-password-file").orElse(directory + "/regent_repl.password"),
        secrets.path("rewind-password-file").orElse(directory + "/regent_rewind.password"),
        secrets.path("pgbouncer-password-file").orElse(directory + "/regent_pgbouncer.password"));
  }
}
