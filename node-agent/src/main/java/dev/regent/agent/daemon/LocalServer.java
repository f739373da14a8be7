package dev.regent.agent.daemon;

import dev.regent.agent.daemon.security.SecretStore;
import dev.regent.agent.daemon.startup.DirectoryLock;
import dev.regent.agent.daemon.startup.PostgresPrograms;
import dev.regent.agent.daemon.startup.Refused;
import dev.regent.agent.engine.container.Container;
import dev.regent.agent.engine.postgres.layout.Authorities;
import dev.regent.agent.engine.postgres.layout.Binaries;
import dev.regent.agent.engine.postgres.layout.DataLocation;
import dev.regent.agent.engine.postgres.layout.PgBouncerAccess;
import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.engine.postgres.layout.ServerSecurity;
import dev.regent.agent.guard.GuardFiles;
import dev.regent.agent.guard.GuardSettings;
import dev.regent.agent.guard.ServerKind;
import dev.regent.agent.linux.files.Account;
import dev.regent.agent.linux.files.PathControl;
import dev.regent.agent.linux.files.Volumes;
import dev.regent.config.load.LoadResult;
import dev.regent.config.settings.ClusterSecurity;
import dev.regent.config.settings.ClusterSettings;
import dev.regent.config.settings.DatabaseSettings;
import dev.regent.config.settings.PostgresTls;
import dev.regent.config.settings.VipSettings;
import dev.regent.config.settings.local.EngineKind;
import dev.regent.config.settings.local.LocalPostgres;
import dev.regent.config.settings.local.LocalSettings;
import dev.regent.config.settings.local.WatchdogSettings;
import dev.regent.config.settings.timing.LeaseTimings;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Derives the settings of a server's engine and guard from the node's configuration. */
public record LocalServer(
    LoadResult.Loaded settings, DatabaseSettings database, LocalPostgres postgres) {

  /** Returns the settings of this server's guard. */
  public GuardSettings guard() throws IOException {
    LocalSettings local = settings.local();
    String name = database.name().name();
    return new GuardSettings(
        local.self(),
        Path.of(postgres.dataDirectory()),
        Path.of(local.runDirectory(), name),
        Path.of(local.stateDirectory(), name),
        database.vip().map(vip -> new GuardSettings.VipSettings(vip.addresses(), vip.device())),
        watchdog(local.watchdog(), settings.cluster().lease()),
        GuardSettings.OWN_SESSION,
        switch (postgres.engine()) {
          case POSTGRESQL -> ServerKind.POSTGRESQL;
          case OPENGAUSS -> ServerKind.OPENGAUSS;
        },
        DataLocation.account(postgres));
  }

  private static Optional<GuardSettings.WatchdogSettings> watchdog(
      WatchdogSettings watchdog, LeaseTimings lease) {
    return switch (watchdog.mode()) {
      case OFF -> Optional.empty();
      case AUTOMATIC -> Optional.of(watchdog(watchdog, lease, false));
      case REQUIRED -> Optional.of(watchdog(watchdog, lease, true));
    };
  }

  private static GuardSettings.WatchdogSettings watchdog(
      WatchdogSettings watchdog, LeaseTimings lease, boolean required) {
    return new GuardSettings.WatchdogSettings(
        Path.of(watchdog.device()),
        required,
        GuardSettings.WatchdogSettings.timeoutFor(lease.ttl()),
        lease.guardBudget());
  }

  /**
   * Returns the settings of this server's engine.
   *
   * @throws Refused if binaries or password files are missing
   */
  public PostgresSettings engine() throws Refused {
    return engine(settings::cluster);
  }

  /**
   * Returns engine settings that follow later changes of the cluster's data nodes.
   *
   * @param latest supplies the current cluster settings; must not block
   */
  PostgresSettings engine(Supplier<ClusterSettings> latest) throws Refused {
    requireWithinEngine();
    LocalSettings local = settings.local();
    Map<String, String> extra = new TreeMap<>();
    postgres.extra().forEach(setting -> extra.put(setting.name(), setting.value()));
    extra.putIfAbsent("listen_addresses", postgres.listenAddresses());
    NodeId self = local.self();
    return new PostgresSettings(
        database.name(),
        self,
        database.dataNode(self).orElseThrow().endpoint(),
        database.servers().stream()
            .filter(node -> !node.node().equals(self))
            .map(node -> new PostgresSettings.Peer(node.node(), node.endpoint()))
            .toList(),
        new Binaries(PostgresPrograms.find(postgres), postgres.binDirectory()),
        Path.of(postgres.dataDirectory()),
        runDirectory(),
        Path.of(local.logDirectory(), database.name() + "-postgresql.log"),
        postgres.osUser(),
        SecretStore.passwords(local.secrets()),
        database.mode(),
        settings.cluster().lease().ttl(),
        pgbouncers(),
        postgres.copyProgram().map(Path::of),
        extra,
        SecretStore.authorities(settings).map(authorities -> security(authorities, latest)),
        container(),
        postgres.defaultSharedBuffers(),
        postgres.copyTransfer());
  }

  private void requireWithinEngine() throws Refused {
    boolean insistsOnTls =
        settings
            .cluster()
            .security()
            .map(ClusterSecurity::postgresTls)
            .filter(PostgresTls::isRequired)
            .isPresent();
    if (postgres.engine() == EngineKind.OPENGAUSS
        && (database.site().isPresent() || insistsOnTls)) {
      throw new Refused(
          "Regent supports neither a second site nor TLS setup for openGauss; remove"
              + " site from cluster.conf, and set postgres-tls to off or offer");
    }
  }

  /**
   * Returns the server's container, if it has one. The container mounts the parent of the data
   * directory, because new base backups and restored backups are written to directories beside the
   * data directory.
   */
  public Optional<Container> container() {
    List<Path> shared =
        List.of(
            Path.of(postgres.dataDirectory()).resolveSibling(".").normalize(),
            runDirectory(),
            Path.of(settings.local().logDirectory()));
    return postgres
        .container()
        .map(named ->
            new Container(
                named, postgres.osUser(), Path.of(postgres.binDirectory().orElseThrow()), shared));
  }

  /** Returns the containers of all of a node's servers. */
  static List<Container> containers(LoadResult.Loaded settings) {
    return settings.local().postgres().stream()
        .flatMap(postgres ->
            settings
                .cluster()
                .database(postgres.database())
                .flatMap(database -> new LocalServer(settings, database, postgres).container())
                .stream())
        .toList();
  }

  private Path runDirectory() {
    return Path.of(settings.local().runDirectory(), database.name().name(), "postgres");
  }

  private ServerSecurity security(Authorities authorities, Supplier<ClusterSettings> latest) {
    Stream<String> vips =
        database.vip().stream()
            .flatMap(vip -> Stream.concat(vip.addresses().stream(), vip.readers().stream()))
            .map(VipSettings::host);
    String host = database.dataNode(settings.local().self()).orElseThrow().endpoint().host();
    return new ServerSecurity(
        settings.cluster().security().orElseThrow().postgresTls(),
        authorities,
        Path.of(settings.local().stateDirectory(), database.name().name()),
        Stream.concat(Stream.of(host), vips).toList(),
        endpoint -> isOfDataNode(latest.get(), endpoint));
  }

  private boolean isOfDataNode(ClusterSettings cluster, Endpoint endpoint) {
    return cluster.database(database.name()).stream()
        .flatMap(one -> one.servers().stream())
        .anyMatch(node -> node.endpoint().equals(endpoint));
  }

  private PgBouncerAccess pgbouncers() {
    return postgres.pgbouncers().isEmpty()
        ? PgBouncerAccess.NONE
        : SecretStore.pgbouncer(postgres.pgbouncers(), settings.local().secrets());
  }

  /**
   * Returns a warning if PostgreSQL's user could replace the files that the daemon uses as root.
   * Such a node still starts, so that an upgrade does not take it out of service.
   */
  public Optional<String> exposure() throws IOException {
    Account account = DataLocation.account(postgres);
    LocalSettings local = settings.local();
    for (String directory : List.of(local.stateDirectory(), local.runDirectory())) {
      Optional<Path> changeable =
          PathControl.of(Volumes.existing(Path.of(directory))).changeableBy(account);
      if (!account.isSelf() && changeable.isPresent()) {
        return Optional.of(
            ("the user %s can change %s, and could become root through Regent's files in %s; move"
                    + " state-directory and run-directory to places that only root can change")
                .formatted(postgres.osUser(), changeable.get(), directory));
      }
    }
    return Optional.empty();
  }

  /** Returns whether a daemon currently manages this server. */
  public boolean isServed() throws IOException {
    try (DirectoryLock _ = DirectoryLock.of(postgres)) {
      return false;
    } catch (Refused another) {
      return true;
    }
  }

  /**
   * Refuses to start the daemon if the data directory has a running server that Regent did not
   * start, unless the node is paused. The guard would kill that server (H3), which must not happen
   * merely because an operator configured the directory of a server that is in use.
   */
  void requireNoStranger() throws Refused, IOException {
    Optional<Long> stranger = DataLocation.stranger(postgres);
    if (stranger.isPresent() && !new GuardFiles(guard()).isPaused()) {
      throw new Refused(
          "PostgreSQL runs in %s (process %d), but Regent did not start it; take it over with"
                  .formatted(postgres.dataDirectory(), stranger.get())
              + " regent adopt, stop it, or set another data-directory");
    }
  }
}
